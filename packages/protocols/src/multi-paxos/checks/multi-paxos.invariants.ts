import { type Acceptances, ChosenOnDisk } from '@quorate/properties/chosen-on-disk'
import { logsAreCompacted, replicatedStateAgrees } from '@quorate/properties/replicated-state'
import { TimelyElection } from '@quorate/properties/timely-election'
import {
  type Checker,
  type CheckerContext,
  type Goal,
  type Invariant,
  maxOf,
  type NodeId,
  type ParameterValues,
} from '@quorate/protocol-api'
import type { multiPaxosParameters } from '../multi-paxos.parameters.ts'
import { type MultiPaxos, type MultiPaxosRecord, PValue, Value } from '../multi-paxos.ts'
import { OneValuePerBallot } from './one-value-per-ballot.ts'
import { PromiseKept } from './promise-kept.ts'

/** The safety properties of Multi-Paxos itself. The checkers common to all log protocols are added later. */
export function multiPaxosCheckers(context: CheckerContext): Checker<MultiPaxos>[] {
  const { leaderTimeoutMs, leaderSpreadMs } = context.parameters as ParameterValues<
    typeof multiPaxosParameters
  >
  return [
    new PromiseKept(),
    new OneValuePerBallot(),
    new ChosenOnDisk(context, acceptancesIn),
    new TimelyElection<MultiPaxos>(context, leaderTimeoutMs, leaderSpreadMs, ({ role }) => {
      if (role === 'leader') return 'leads'
      return role === 'candidate' ? 'stands' : 'follows'
    }),
  ]
}

function acceptancesIn(record: unknown): Acceptances | undefined {
  const written = record as MultiPaxosRecord
  if (written.kind !== 'accept') return undefined
  return { slot: written.slot, ballots: written.pvalues.map(({ ballot }) => ballot) }
}

/** A property of every pair of nodes. The callback returns the slot of a violation, if any. */
function forEveryPair(
  property: string,
  brokenAt: (left: MultiPaxos, right: MultiPaxos) => number | undefined,
  message: string,
): Invariant<MultiPaxos> {
  return {
    property,
    broken(nodes) {
      const living = [...nodes]
      for (const [i, [leftId, left]] of living.entries()) {
        for (const [rightId, right] of living.slice(i + 1)) {
          const slot = brokenAt(left, right)
          if (slot !== undefined)
            return {
              nodes: [leftId, rightId],
              message: `nodes ${leftId} and ${rightId} ${message} ${slot}`,
            }
        }
      }
      return undefined
    },
  }
}

/** The first slot up to `last` that both logs hold and for which the given comparison reports a difference. */
function firstSlot(
  left: MultiPaxos,
  right: MultiPaxos,
  last: number,
  differ: (one: PValue, other: PValue) => boolean,
): number | undefined {
  for (let slot = Math.max(left.discardedSlot, right.discardedSlot) + 1; slot <= last; slot += 1) {
    const [one, other] = [left.pvalueAt(slot), right.pvalueAt(slot)]
    if (one !== undefined && other !== undefined && differ(one, other)) return slot
  }
  return undefined
}

const executedPrefixesAgree = forEveryPair(
  'executed prefixes agree',
  (left, right) =>
    firstSlot(
      left,
      right,
      Math.min(left.executedSlot, right.executedSlot),
      (one, other) => !Value.equal(one.value, other.value),
    ),
  'have executed different values in slot',
)

const oneValuePerBallot = forEveryPair(
  'one value per ballot',
  (left, right) =>
    firstSlot(
      left,
      right,
      Math.min(left.lastSlot, right.lastSlot),
      (one, other) => one.ballot === other.ballot && !PValue.equal(one, other),
    ),
  'accepted different values in one ballot for slot',
)

/** The pvalue that a majority holds for a slot, if there is one: it is chosen. */
function chosenAt(nodes: ReadonlyMap<NodeId, MultiPaxos>, slot: number): PValue | undefined {
  const counts = new Map<number, number>()
  for (const node of nodes.values()) {
    const pvalue = slot > node.discardedSlot ? node.pvalueAt(slot) : undefined
    if (pvalue === undefined) continue
    const count = (counts.get(pvalue.ballot) ?? 0) + 1
    // The check has its own majority formula, because the protocol's may be the bug.
    if (2 * count > node.host.nodes.length) return pvalue
    counts.set(pvalue.ballot, count)
  }
  return undefined
}

/** P2b, for each slot: once a value is chosen, every higher ballot accepts only that value. */
const chosenValuesAreStable: Invariant<MultiPaxos> = {
  property: 'chosen values are stable',
  broken(nodes) {
    const last = maxOf(
      [...nodes.values()].map(({ lastSlot }) => lastSlot),
      0,
    )
    for (let slot = 1; slot <= last; slot += 1) {
      const chosen = chosenAt(nodes, slot)
      if (chosen === undefined) continue
      for (const [id, node] of nodes) {
        const pvalue = slot > node.discardedSlot ? node.pvalueAt(slot) : undefined
        if (pvalue === undefined || Value.equal(pvalue.value, chosen.value)) continue
        if (pvalue.ballot < chosen.ballot && node.executedSlot < slot) continue
        const message = `node ${id} has a value in slot ${slot} other than the one chosen in ballot ${chosen.ballot}`
        return { nodes: [id], message }
      }
    }
    return undefined
  },
}

const promisesKept: Invariant<MultiPaxos> = {
  property: 'promises kept',
  broken(nodes) {
    for (const [candidate, { promisers, ballot, role, promised: own }] of nodes) {
      // It counts its own acceptor, which must therefore still accept in its ballot.
      if (role !== 'replica' && own > ballot) {
        const message = `node ${candidate} has promised ballot ${own}, and is still ${role} in ballot ${ballot}`
        return { nodes: [candidate], message }
      }
      for (const acceptor of promisers) {
        const promised = nodes.get(acceptor)?.promised ?? ballot
        if (promised >= ballot) continue
        const message = `node ${acceptor} promised ballot ${ballot} to node ${candidate}, but now has a promise of ${promised}`
        return { nodes: [acceptor, candidate], message }
      }
    }
    return forgottenPromise(nodes)
  },
}

/** A leader has the promises of a majority, even across crashes (Lamport 2001, §2.5). */
function forgottenPromise(
  nodes: ReadonlyMap<NodeId, MultiPaxos>,
): ReturnType<Invariant<MultiPaxos>['broken']> {
  for (const [id, { role, ballot, host }] of nodes) {
    if (role !== 'leader') continue
    const below = [...nodes].filter(([, { promised }]) => promised < ballot)
    if (2 * below.length < host.nodes.length) continue
    const who = below.map(([acceptor]) => acceptor)
    const message = `node ${id} leads in ballot ${ballot}, which needs the promises of a majority, but ${who.join(', ')} have no such promise`
    return { nodes: [id, ...who], message }
  }
  return undefined
}

/**
 * A majority has accepted every executed value, and keeps it. The state of crashed acceptors is unknown, so
 * this is violated only if at least half are up and have another value for the slot, or none.
 */
const quorumOnDisk: Invariant<MultiPaxos> = {
  property: 'quorum on disk',
  broken(nodes) {
    for (const [id, node] of nodes) {
      const slot = node.executedSlot
      const executed = slot > node.discardedSlot ? node.pvalueAt(slot) : undefined
      if (executed === undefined) continue
      const lacking = [...nodes].filter(([, other]) => {
        if (slot <= other.discardedSlot) return false
        const pvalue = other.pvalueAt(slot)
        return pvalue === undefined || !Value.equal(pvalue.value, executed.value)
      })
      if (2 * lacking.length < node.host.nodes.length) continue
      const who = lacking.map(([acceptor]) => acceptor)
      const message = `node ${id} has executed slot ${slot}, and ${who.join(', ')} have not accepted its value, of ${node.host.nodes.length} nodes`
      return { nodes: [id, ...who], message }
    }
    return undefined
  },
}

/**
 * Has an acceptor accepted the leader's value for a slot, or since moved to a higher ballot? An acceptor need
 * not accept an executed slot again, and after a crash it no longer knows how far it had executed, so the
 * values are compared.
 */
function hasAccepted(acceptor: MultiPaxos, slot: number, leader: MultiPaxos): boolean {
  if (slot <= acceptor.executedSlot || acceptor.promised > leader.ballot) return true
  const [theirs, its] = [acceptor.pvalueAt(slot), leader.pvalueAt(slot)]
  if (theirs === undefined || slot <= leader.discardedSlot) return theirs !== undefined
  return its !== undefined && Value.equal(theirs.value, its.value)
}

/** Every acceptance that a leader counts in its ballot really happened, and its own are on disk. */
const acknowledgementsAreDurable: Invariant<MultiPaxos> = {
  property: 'acknowledgements are durable',
  broken(nodes) {
    for (const [id, leader] of nodes) {
      const { role, accepted, writes, ballot } = leader
      if (role !== 'leader') continue
      for (const [acceptor, node] of nodes) {
        const counted = accepted[acceptor] ?? 0
        const early = acceptor === id && writes.some(({ slot }) => slot <= counted)
        if (!early && hasAccepted(node, counted, leader)) continue
        const message = `node ${id} counts slot ${counted} as accepted by node ${acceptor} in ballot ${ballot}, whose disk does not hold it`
        return { nodes: [id, acceptor], message }
      }
    }
    return undefined
  },
}

/** The safety properties as predicates over one state, for the model checker. */
export const multiPaxosInvariants: readonly Invariant<MultiPaxos>[] = [
  promisesKept,
  acknowledgementsAreDurable,
  chosenValuesAreStable,
  oneValuePerBallot,
  quorumOnDisk,
  executedPrefixesAgree,
  replicatedStateAgrees<MultiPaxos>(({ executedSlot }) => executedSlot),
  logsAreCompacted<MultiPaxos>(
    ({ executedSlot, snapshot }) => executedSlot - (snapshot?.slot ?? 0),
    ({ parameters }) => parameters.snapshotSlots,
  ),
]

/** Infinitely often, there is a leader and all nodes have executed the same slots, at least one. */
export const multiPaxosProgress: Goal<MultiPaxos> = {
  property: 'progress',
  reached(nodes) {
    const all = [...nodes.values()]
    const leader = all.find(({ role }) => role === 'leader')
    if (leader === undefined || leader.executedSlot === 0) return false
    return all.every(({ executedSlot }) => executedSlot >= leader.executedSlot)
  },
}
