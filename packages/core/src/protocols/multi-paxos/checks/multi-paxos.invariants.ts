import { type Acceptances, ChosenOnDisk } from '../../../checkers/chosen-on-disk.ts'
import { LeaderInTime } from '../../../checkers/leader-in-time.ts'
import { logsAreCompacted, replicatedStateAgrees } from '../../../checkers/replicated-state.ts'
import {
  type Checker,
  type CheckerContext,
  type Goal,
  greatestOf,
  type Invariant,
  type NodeId,
  type ParameterValues,
} from '../../../model/index.ts'
import type { multiPaxosParameters } from '../multi-paxos.parameters.ts'
import { type MultiPaxos, type MultiPaxosRecord, PValue, Value } from '../multi-paxos.ts'
import { OneValueABallot } from './one-value-a-ballot.ts'
import { PromiseKept } from './promise-kept.ts'

/** What Multi-Paxos itself promises; what all logs promise is added by the protocol's shape. */
export function multiPaxosCheckers(context: CheckerContext): Checker<MultiPaxos>[] {
  const { leaderTimeoutMs, leaderSpreadMs } = context.parameters as ParameterValues<
    typeof multiPaxosParameters
  >
  return [
    new PromiseKept(),
    new OneValueABallot(),
    new ChosenOnDisk(context, acceptancesIn),
    new LeaderInTime<MultiPaxos>(context, leaderTimeoutMs, leaderSpreadMs, ({ role }) => {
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

/** A property of two nodes: the slot at which they break it, if they do. */
function ofEveryTwo(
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
          if (slot !== undefined) return { nodes: [leftId, rightId], message: `${message} ${slot}` }
        }
      }
      return undefined
    },
  }
}

/** The first slot up to `last` that both logs hold and where these two differ as told. */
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

const executedPrefixesAgree = ofEveryTwo(
  'executed prefixes agree',
  (left, right) =>
    firstSlot(
      left,
      right,
      Math.min(left.executedSlot, right.executedSlot),
      (one, other) => !Value.equal(one.value, other.value),
    ),
  'they have executed different values in slot',
)

const oneValueABallot = ofEveryTwo(
  'one value a ballot',
  (left, right) =>
    firstSlot(
      left,
      right,
      Math.min(left.lastSlot, right.lastSlot),
      (one, other) => one.ballot === other.ballot && !PValue.equal(one, other),
    ),
  'they accepted different values in one ballot for slot',
)

/** The pvalue that a majority holds for a slot, if there is one: it is chosen. */
function chosenAt(nodes: ReadonlyMap<NodeId, MultiPaxos>, slot: number): PValue | undefined {
  const counts = new Map<number, number>()
  for (const node of nodes.values()) {
    const pvalue = slot > node.discardedSlot ? node.pvalueAt(slot) : undefined
    if (pvalue === undefined) continue
    const count = (counts.get(pvalue.ballot) ?? 0) + 1
    // More than half, in words of its own: what the nodes take for a majority may be the mistake.
    if (2 * count > node.host.nodes.length) return pvalue
    counts.set(pvalue.ballot, count)
  }
  return undefined
}

/** P2b, slot by slot: what is accepted in a higher ballot than that in which a value was chosen has that value. */
const chosenStays: Invariant<MultiPaxos> = {
  property: 'chosen values stay',
  broken(nodes) {
    const last = greatestOf(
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
        const message = `it has another value in slot ${slot} than was chosen in ballot ${chosen.ballot}`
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
        const message = `node ${acceptor} promised ballot ${ballot} to node ${candidate}, and keeps to ${promised}`
        return { nodes: [acceptor, candidate], message }
      }
    }
    return forgottenPromise(nodes)
  },
}

/** A leader has the promises of a majority, whatever has crashed since (Lamport 2001, §2.5). */
function forgottenPromise(
  nodes: ReadonlyMap<NodeId, MultiPaxos>,
): ReturnType<Invariant<MultiPaxos>['broken']> {
  for (const [id, { role, ballot, host }] of nodes) {
    if (role !== 'leader') continue
    const below = [...nodes].filter(([, { promised }]) => promised < ballot)
    if (2 * below.length < host.nodes.length) continue
    const who = below.map(([acceptor]) => acceptor)
    const message = `node ${id} leads in ballot ${ballot}, which takes the promises of a majority, and ${who.join(', ')} know of none`
    return { nodes: [id, ...who], message }
  }
  return undefined
}

/**
 * What is executed, a majority has accepted, and keeps. Of acceptors that are down nothing is known: so it
 * is broken where half of them or more are up and have another value for the slot, or none.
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
 * Has an acceptor accepted what the leader has in a slot, or moved on to a higher ballot since? What it has
 * executed it need not accept again; and after a crash it no longer knows how far it had: so the value counts.
 */
function hasAccepted(acceptor: MultiPaxos, slot: number, leader: MultiPaxos): boolean {
  if (slot <= acceptor.executedSlot || acceptor.promised > leader.ballot) return true
  const [theirs, its] = [acceptor.pvalueAt(slot), leader.pvalueAt(slot)]
  if (theirs === undefined || slot <= leader.discardedSlot) return theirs !== undefined
  return its !== undefined && Value.equal(theirs.value, its.value)
}

/** What a leader counts as accepted in its ballot was; its own acceptances once they are on its disk. */
const countedIsWritten: Invariant<MultiPaxos> = {
  property: 'what is counted is written',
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

/** Predicates over one moment, for the explorer. */
export const multiPaxosInvariants: readonly Invariant<MultiPaxos>[] = [
  promisesKept,
  countedIsWritten,
  chosenStays,
  oneValueABallot,
  quorumOnDisk,
  executedPrefixesAgree,
  replicatedStateAgrees<MultiPaxos>(({ executedSlot }) => executedSlot),
  logsAreCompacted<MultiPaxos>(
    ({ executedSlot, snapshot }) => executedSlot - (snapshot?.slot ?? 0),
    ({ parameters }) => parameters.snapshotSlots,
  ),
]

/** Again and again, a leader takes over, and all execute the same slots, one at least. */
export const multiPaxosProgress: Goal<MultiPaxos> = {
  property: 'progress',
  reached(nodes) {
    const all = [...nodes.values()]
    const leader = all.find(({ role }) => role === 'leader')
    if (leader === undefined || leader.executedSlot === 0) return false
    return all.every(({ executedSlot }) => executedSlot >= leader.executedSlot)
  },
}
