import { type Acceptances, ChosenOnDisk } from '@quorate/properties/chosen-on-disk'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Goal,
  type Invariant,
  type NodeId,
} from '@quorate/protocol-api'
import type { Paxos, PaxosRecord, Proposal } from '../paxos.ts'
import { AcceptancesAreDurable } from './acceptance-kept.ts'
import { OneValuePerBallot } from './one-value-per-ballot.ts'
import { PromiseKept } from './promise-kept.ts'

/** The safety properties of Paxos, besides the agreement and integrity that every decision protocol has. */
export function paxosCheckers(context: CheckerContext): Checker<Paxos>[] {
  return [
    new PromiseKept(),
    new AcceptancesAreDurable(),
    // A lone node accepts in the step that begins its ballot. A crash may lose both, and then nobody has seen either.
    ...(context.nodes.length > 1 ? [new OneValuePerBallot()] : []),
    new ChosenOnDisk(context, acceptancesIn),
  ]
}

function acceptancesIn(record: unknown): Acceptances | undefined {
  const written = record as PaxosRecord
  if (written.kind !== 'acceptance') return undefined
  return { slot: 1, ballots: [written.proposal.ballot] }
}

/** The proposal that a majority of acceptors holds on disk as its latest, if there is one: it is chosen. */
function chosenAmong(nodes: ReadonlyMap<NodeId, Paxos>): Proposal | undefined {
  const counts = new Map<number, number>()
  for (const { accepted, writing, host } of nodes.values()) {
    if (accepted === undefined || writing !== undefined) continue
    const count = (counts.get(accepted.ballot) ?? 0) + 1
    // The check has its own majority formula, because the protocol's may be the bug.
    if (2 * count > host.nodes.length) return accepted
    counts.set(accepted.ballot, count)
  }
  return undefined
}

const agreement: Invariant<Paxos> = {
  property: 'agreement',
  broken(nodes) {
    let first: { id: NodeId; decision: Uint8Array } | undefined
    for (const [id, { decision }] of nodes) {
      if (decision === undefined) continue
      first ??= { id, decision }
      if (!equalBytes(decision, first.decision)) {
        const message = `nodes ${first.id} and ${id} have decided different values`
        return { nodes: [first.id, id], message }
      }
    }
    return undefined
  },
}

/**
 * P2b: if a proposal is chosen, every higher-numbered proposal that is accepted has its value. No learner has
 * learned another value either. So two values are never chosen, even unnoticed.
 */
const chosenValuesAreStable: Invariant<Paxos> = {
  property: 'chosen values are stable',
  broken(nodes) {
    const chosen = chosenAmong(nodes)
    if (chosen === undefined) return undefined
    for (const [id, { accepted, decision }] of nodes) {
      const later = accepted !== undefined && accepted.ballot > chosen.ballot
      if (later && !equalBytes(accepted.value, chosen.value)) {
        const message = `node ${id} accepted a value in ballot ${accepted.ballot} other than the one chosen in ballot ${chosen.ballot}`
        return { nodes: [id], message }
      }
      if (decision !== undefined && !equalBytes(decision, chosen.value)) {
        const message = `node ${id} decided a value other than the one chosen in ballot ${chosen.ballot}`
        return { nodes: [id], message }
      }
    }
    return undefined
  },
}

const oneValuePerBallot: Invariant<Paxos> = {
  property: 'one value per ballot',
  broken(nodes) {
    const first = new Map<number, { id: NodeId; value: Uint8Array }>()
    for (const [id, { accepted }] of nodes) {
      if (accepted === undefined) continue
      const known = first.get(accepted.ballot)
      if (known === undefined) first.set(accepted.ballot, { id, value: accepted.value })
      else if (!equalBytes(known.value, accepted.value)) {
        const message = `nodes ${known.id} and ${id} accepted different values in ballot ${accepted.ballot}`
        return { nodes: [known.id, id], message }
      }
    }
    return undefined
  },
}

/**
 * A majority has accepted the decided value, and keeps it (P2b). The state of crashed acceptors is unknown,
 * so this is violated only if at least half are up and lack the value.
 */
const quorumOnDisk: Invariant<Paxos> = {
  property: 'quorum on disk',
  broken(nodes) {
    for (const [id, { decision, host }] of nodes) {
      if (decision === undefined) continue
      const lacking = [...nodes].filter(
        ([, { accepted }]) => accepted === undefined || !equalBytes(accepted.value, decision),
      )
      if (2 * lacking.length < host.nodes.length) continue
      const who = lacking.map(([acceptor]) => acceptor)
      const message = `node ${id} has decided, and the disks of ${who.join(', ')} do not hold its value, of ${host.nodes.length} nodes`
      return { nodes: [id, ...who.filter((acceptor) => acceptor !== id)], message }
    }
    return undefined
  },
}

/** Accepting a ballot implies promising it, and a proposer in phase 2 has the promises of a majority (§2.2). */
function forgottenPromise(
  nodes: ReadonlyMap<NodeId, Paxos>,
): ReturnType<Invariant<Paxos>['broken']> {
  for (const [id, { accepted, promised, phase, ballot, host }] of nodes) {
    if (accepted !== undefined && accepted.ballot > promised) {
      const message = `node ${id} has accepted ballot ${accepted.ballot}, but has promised only ballot ${promised}`
      return { nodes: [id], message }
    }
    if (phase !== 'accept') continue
    const below = [...nodes].filter(([, acceptor]) => acceptor.promised < ballot)
    if (2 * below.length < host.nodes.length) continue
    const who = below.map(([acceptor]) => acceptor)
    const message = `node ${id} is in phase 2 of ballot ${ballot}, which needs the promises of a majority, but ${who.join(', ')} have no such promise`
    return { nodes: [id, ...who], message }
  }
  return undefined
}

/**
 * P1a: an acceptor remembers every promise that a proposer counts, and has reported all it accepted below it.
 */
const promisesKept: Invariant<Paxos> = {
  property: 'promises kept',
  broken(nodes) {
    for (const [proposer, { phase, ballot, promises }] of nodes) {
      if (phase !== 'prepare') continue
      for (const [acceptor, reported] of promises) {
        const node = nodes.get(acceptor)
        if (node === undefined) continue
        const now = node.accepted?.ballot ?? 0
        const forgot = node.promised < ballot
        if (!forgot && (now >= ballot || now === (reported?.ballot ?? 0))) continue
        const what = forgot ? 'has forgotten it' : `accepted ballot ${now} after it`
        const message = `node ${acceptor} promised ballot ${ballot} to node ${proposer}, and ${what}`
        return { nodes: [acceptor, proposer], message }
      }
    }
    return forgottenPromise(nodes)
  },
}

/** An acceptance that a learner has received is on the acceptor's disk (§2.5). */
const acceptancesAreDurable: Invariant<Paxos> = {
  property: 'acceptances are durable',
  broken(nodes) {
    for (const [learner, { acceptances }] of nodes) {
      for (const [acceptor, { ballot }] of acceptances) {
        const node = nodes.get(acceptor)
        if (node === undefined) continue
        const now = node.accepted?.ballot ?? 0
        if (now > ballot || (now === ballot && node.writing === undefined)) continue
        const what =
          now === ballot
            ? 'its disk does not hold yet'
            : `it no longer has: ${now === 0 ? 'nothing' : `ballot ${now}`} is there`
        const message = `node ${acceptor} told node ${learner} of its acceptance in ballot ${ballot}, which ${what}`
        return { nodes: [acceptor, learner], message }
      }
    }
    return undefined
  },
}

/** The safety properties as predicates over one state, for the model checker. */
export const paxosInvariants: readonly Invariant<Paxos>[] = [
  agreement,
  promisesKept,
  acceptancesAreDurable,
  chosenValuesAreStable,
  oneValuePerBallot,
  quorumOnDisk,
]

/** Every learner learns of a decision. */
export const paxosTermination: Goal<Paxos> = {
  property: 'termination',
  reached: (nodes) => [...nodes.values()].every(({ decision }) => decision !== undefined),
}
