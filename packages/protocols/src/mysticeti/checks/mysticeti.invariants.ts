import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import { isByzantineQuorum } from '@quorate/properties/byzantine-quorum'
import { LeaderRotation, leaderRotation, type Turns } from '@quorate/properties/leader-rotation'
import { ReplicasCatchUp } from '@quorate/properties/replicas-catch-up'
import { SnapshotsAgree } from '@quorate/properties/snapshots-agree'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Goal,
  type Invariant,
  type Moment,
  maxOf,
  type NodeId,
  type Violation,
} from '@quorate/protocol-api'
import { hashName } from '@quorate/protocol-api/text/caption-text'
import type { Block, MysticetiRecord } from '../mysticeti.messages.ts'
import type { Mysticeti } from '../mysticeti.ts'

const slotAgreement = 'slot agreement'
const certifiedCommits = 'commits are certified'
const oneBlockPerRound = 'one block per round'
const quorumOfParents = 'blocks have a quorum of parents'

export const mysticetiLemmas = [
  certifiedCommits,
  oneBlockPerRound,
  quorumOfParents,
  'leader rotation',
  'snapshots agree',
]

type Found = Omit<Violation, 'property'>

/** The first claim about each subject, such as a slot. Any later claim must be the same. */
class Claims {
  private readonly firsts = new Map<number, { id?: Uint8Array; node: NodeId; event: number }>()

  /** @returns the earlier claim, if this one contradicts it */
  conflict(subject: number, id: Uint8Array | undefined, node: NodeId, event: number) {
    const first = this.firsts.get(subject)
    if (first === undefined) this.firsts.set(subject, { ...(id && { id }), node, event })
    else if (first.id && id ? !equalBytes(first.id, id) : first.id !== id) return first
    return undefined
  }
}

/** Examines each slot once a node has decided it, and again after a restart. */
abstract class SlotChecker implements Checker<Mysticeti> {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly checked: number[] = []

  protected abstract examine(node: Mysticeti, round: number, event: number): Found | undefined

  stepped(id: NodeId, node: Mysticeti, { event }: Moment): void {
    const examined = this.checked[id] ?? 0
    this.checked[id] = node.decidedRound
    for (let round = node.decidedRound; round > examined && node.decisions.has(round); round -= 1) {
      const found = this.examine(node, round, event)
      if (found) this.violation ??= { property: this.property, ...found }
    }
  }

  crashed(id: NodeId): void {
    this.checked[id] = 0
  }
}

/** Correct nodes never decide a slot differently, even if its history has no requests to show it. */
class SlotAgreement extends SlotChecker {
  readonly property = slotAgreement
  private readonly claims = new Claims()

  protected examine({ decisions, host }: Mysticeti, round: number, event: number) {
    const id = decisions.get(round)?.committed
    const first = this.claims.conflict(round, id, host.self, event)
    if (first === undefined) return undefined
    const text = (block?: Uint8Array) =>
      block ? `committed block ${hashName(block)}` : 'skipped it'
    return {
      message: `in the slot of round ${round}, node ${first.node} ${text(first.id)} and node ${host.self} ${text(id)}`,
      nodes: [first.node, host.self],
      events: [first.event, event],
    }
  }
}

/** A node commits only a block for which it holds a certificate. At most one block of a slot can have one. */
class CertifiedCommits extends SlotChecker {
  readonly property = certifiedCommits

  protected examine({ decisions, dag, host }: Mysticeti, round: number, event: number) {
    const id = decisions.get(round)?.committed
    if (id === undefined || !dag.has(round)) return undefined
    const cites = (block: Block, cited: Uint8Array) =>
      block.references.some((reference) => equalBytes(reference.id, cited))
    const votes = dag.get(round + 1)?.filter((block) => cites(block, id)) ?? []
    const isCertificate = (block: Block) =>
      isByzantineQuorum(votes.filter((vote) => cites(block, vote.id)).length, host.nodes.length)
    if (dag.get(round + 2)?.some(isCertificate)) return undefined
    return {
      message: `node ${host.self} committed block ${hashName(id)} of round ${round}, for which it holds no certificate`,
      nodes: [host.self],
      events: [event],
    }
  }
}

/** No correct node equivocates, whatever crashes it suffers. A block counts once another node has it. */
class OneBlockPerRound implements Checker<Mysticeti> {
  readonly property = oneBlockPerRound
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly claims = new Claims()
  private readonly context: Pick<CheckerContext, 'nodes' | 'byzantine'>

  constructor(context: Pick<CheckerContext, 'nodes' | 'byzantine'>) {
    this.context = context
  }

  recorded(holder: NodeId, record: MysticetiRecord, { event }: Moment): void {
    if (record.kind !== 'block') return
    const { author, round, id } = record.block
    const { nodes, byzantine } = this.context
    if (author === holder || byzantine.has(author)) return
    const first = this.claims.conflict(round * nodes.length + author, id, holder, event)
    if (first === undefined) return
    this.violation ??= {
      property: this.property,
      message: `node ${author} is correct, and has signed two blocks in round ${round}`,
      nodes: [author],
      events: [first.event, event],
    }
  }
}

/** The proof of the indirect rule needs every block to refer to a quorum of the round before. */
class QuorumOfParents implements Checker<Mysticeti> {
  readonly property = quorumOfParents
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly nodes: number

  constructor(nodes: number) {
    this.nodes = nodes
  }

  recorded(holder: NodeId, record: MysticetiRecord, { event }: Moment): void {
    if (record.kind !== 'block' || record.block.round === 1) return
    const { author, round, references } = record.block
    const parents = new Set<NodeId>()
    for (const parent of references) if (parent.round === round - 1) parents.add(parent.author)
    if (isByzantineQuorum(parents.size, this.nodes)) return
    this.violation ??= {
      property: this.property,
      message: `node ${holder} accepted a block of node ${author} in round ${round} that refers to only ${parents.size} of ${this.nodes} authors in the round before`,
      nodes: [holder],
      events: [event],
    }
  }
}

/** Each node leads one round in n. */
function turnsOf(node: Mysticeti): Turns {
  const rule = node.commitRule()
  return {
    leaderAt: (turn) => rule.leaderOf(node.round + turn),
    shares: node.host.nodes.map(() => 1),
  }
}

/** Mysticeti's own properties. The checkers common to all log protocols are added later. */
export function mysticetiCheckers(context: CheckerContext): Checker<Mysticeti>[] {
  const { leaderTimeoutMs = 0, fetchTimeoutMs = 0 } = context.parameters
  const nodes = context.nodes.length
  return [
    new SlotAgreement(),
    new CertifiedCommits(),
    new OneBlockPerRound(context),
    new QuorumOfParents(nodes),
    new LeaderRotation(turnsOf),
    new SnapshotsAgree((record: MysticetiRecord) => {
      if (record.kind !== 'checkpoint') return undefined
      return { after: record.checkpoint.position, content: record.checkpoint.content }
    }),
    new BoundedTimeouts<Mysticeti>(context, {
      waitingFor: ({ timedRound, timedOutRound }) =>
        timedRound > timedOutRound ? timedRound : undefined,
      timeoutMs: ({ timedRound, outputRounds }) =>
        leaderTimeoutMs * (1 + Math.floor((timedRound - maxOf(outputRounds)) / (nodes + 3))),
    }),
    new ReplicasCatchUp<Mysticeti>(context, {
      executed: ({ lastIndex }) => lastIndex,
      transferred: ({ decidedRound }) => decidedRound,
      // A node learns that it is behind only from new blocks, and clients may first wait for a Byzantine node.
      allowedMicros: 5_000_000 + 10_000 * fetchTimeoutMs,
    }),
  ]
}

/** A checker of slots or of records as a predicate over one state, for the model checker. */
function invariantOf(
  property: string,
  create: (nodes: readonly NodeId[], correct: ReadonlyMap<NodeId, Mysticeti>) => Checker<Mysticeti>,
): Invariant<Mysticeti> {
  const moment = { event: 0, timeMicros: 0 }
  return {
    property,
    broken(correct) {
      const [first] = correct.values()
      const checker = create(first?.host.nodes ?? [], correct)
      for (const [id, node] of correct) {
        checker.stepped?.(id, node, moment)
        for (const blocks of node.dag.values()) {
          for (const block of blocks) checker.recorded?.(id, { kind: 'block', block }, moment)
        }
      }
      const { violation } = checker
      return violation && { nodes: violation.nodes, message: violation.message }
    },
  }
}

export const mysticetiInvariants: readonly Invariant<Mysticeti>[] = [
  invariantOf(slotAgreement, () => new SlotAgreement()),
  invariantOf(certifiedCommits, () => new CertifiedCommits()),
  invariantOf(oneBlockPerRound, (nodes, correct) => {
    // A node that is down cannot be told from a Byzantine one here. It is examined once it is up again.
    const byzantine = new Set(nodes.filter((id) => !correct.has(id)))
    return new OneBlockPerRound({ nodes, byzantine })
  }),
  invariantOf(quorumOfParents, (nodes) => new QuorumOfParents(nodes.length)),
  leaderRotation(turnsOf),
]

/** Every correct node executes a request. */
export const mysticetiProgress: Goal<Mysticeti> = {
  property: 'progress',
  reached: (nodes) => [...nodes.values()].every(({ lastIndex }) => lastIndex > 0),
}
