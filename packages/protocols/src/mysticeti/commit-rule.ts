import type { NodeId } from '@quorate/protocol-api'
import { quorumOf } from '../bft-log/quorum.ts'
import { blocksOf, countAuthors, type Dag, historyOf, referenceOf, refersTo } from './dag.ts'
import type { Block } from './mysticeti.messages.ts'

/** The status of a leader slot. `anchor` is the round of the slot that decided it, if that was indirect. */
export type SlotStatus =
  | { readonly kind: 'commit'; readonly block: Block; readonly anchor?: number }
  | { readonly kind: 'skip'; readonly anchor?: number }
  | { readonly kind: 'undecided' }

const undecided: SlotStatus = { kind: 'undecided' }

/**
 * The decision rule of Mysticeti-C. It is a pure function of the DAG: nodes send no votes and no certificates,
 * but read both off the references.
 *
 *     round r        r + 1      r + 2
 *     leader ◄────── vote ◄───┐
 *            ◄────── vote ◄───┼─ certificate
 *            ◄────── vote ◄───┘
 *
 * Nodes hold different parts of the DAG, and still never decide a slot differently:
 *
 * - Two quorums share a correct author, which has one block in round r + 1. So at most one block of a slot has a
 *   certificate, and none has one if the slot is skipped directly.
 * - Every block of round r + 3 refers to n − f blocks of round r + 2. So if n − f authors have made certificates,
 *   one is in the history of every anchor.
 * - Nodes that decide a slot indirectly have the same anchor, by induction on the later slots.
 */
export class CommitRule {
  readonly dag: Dag
  readonly nodes: number
  /** n − f. */
  readonly quorum: number

  constructor(dag: Dag, nodes: number) {
    this.dag = dag
    this.nodes = nodes
    this.quorum = quorumOf(nodes)
  }

  /** Every round has one leader slot. Leaders rotate round-robin. */
  leaderOf(round: number): NodeId {
    return round % this.nodes
  }

  /** The statuses of the slots from `firstRound` to `lastRound`. The later ones are judged first. */
  tryDecide(firstRound: number, lastRound: number): SlotStatus[] {
    const descending: SlotStatus[] = []
    const later = (round: number) => descending[lastRound - round] ?? undecided
    for (let round = lastRound; round >= firstRound; round -= 1) {
      const direct = this.tryDirectDecide(round)
      descending.push(direct.kind === 'undecided' ? this.tryIndirectDecide(round, later) : direct)
    }
    return descending.reverse()
  }

  // ── The direct decision rule. ──

  tryDirectDecide(round: number): SlotStatus {
    if (this.isSkipped(round)) return { kind: 'skip' }
    const block = this.proposals(round).find((proposal) => this.isCommitted(proposal))
    return block === undefined ? undecided : { kind: 'commit', block }
  }

  /** The skip pattern: n − f authors vote for no block of the slot. */
  isSkipped(round: number): boolean {
    return this.isQuorum(this.nonVotes(round))
  }

  /** n − f authors have made a certificate for the block. */
  isCommitted(proposal: Block): boolean {
    const candidates = blocksOf(this.dag, proposal.round + 2)
    return this.isQuorum(candidates) && this.isQuorum(this.certificates(proposal, candidates))
  }

  // ── The indirect decision rule. ──

  tryIndirectDecide(round: number, later: (round: number) => SlotStatus): SlotStatus {
    const anchor = this.anchorOf(round, later)
    const status = later(anchor)
    if (status.kind !== 'commit') return undecided
    const block = this.proposals(round).find((proposal) =>
      this.isCertifiedLink(status.block, proposal),
    )
    return block === undefined ? { kind: 'skip', anchor } : { kind: 'commit', block, anchor }
  }

  /** The round of the anchor: the first slot after the round of the certificates that is not skipped. */
  anchorOf(round: number, later: (round: number) => SlotStatus): number {
    let anchor = round + 3
    while (later(anchor).kind === 'skip') anchor += 1
    return anchor
  }

  /** Does the anchor's history have a certificate for the block? That history is the same at every node. */
  isCertifiedLink(anchor: Block, proposal: Block): boolean {
    const round = proposal.round + 2
    const history = historyOf(this.dag, anchor, (reference) => reference.round >= round)
    const candidates = history.filter((block) => block.round === round)
    return this.certificates(proposal, candidates).length > 0
  }

  // ── Patterns in the DAG. ──

  /** The leader's blocks in its slot. There are several only if it equivocates. */
  proposals(round: number): Block[] {
    const leader = this.leaderOf(round)
    return blocksOf(this.dag, round).filter(({ author }) => author === leader)
  }

  /** The blocks of the next round that refer to the proposal. */
  votes(proposal: Block): Block[] {
    return blocksOf(this.dag, proposal.round + 1).filter((block) => refersTo(block, proposal))
  }

  /** The blocks of the next round that refer to no block of the slot. */
  nonVotes(round: number): Block[] {
    const leader = this.leaderOf(round)
    return blocksOf(this.dag, round + 1).filter(
      (block) => referenceOf(block, leader)?.round !== round,
    )
  }

  /** Those of the candidates, two rounds after the proposal, that refer to n − f votes for it. */
  certificates(proposal: Block, candidates: readonly Block[]): Block[] {
    const votes = this.votes(proposal)
    return candidates.filter((block) =>
      this.isQuorum(votes.filter((vote) => refersTo(block, vote))),
    )
  }

  isQuorum(blocks: readonly Block[]): boolean {
    return countAuthors(blocks) >= this.quorum
  }
}
