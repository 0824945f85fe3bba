import { equalBytes, type Micros, union } from '@quorate/protocol-api'
import {
  type Block,
  type Certificate,
  commonMessages,
  type ReplicaMessage,
  type Statement,
} from '../simplex/replica/messages.ts'
import { Replica } from '../simplex/replica/replica.ts'

/** f: how many of `nodes` may be faulty, so that nodes ≥ 5f + 1. */
export function maximumFaulty(nodes: number): number {
  return Math.floor((nodes - 1) / 5)
}

/**
 * Minimmit: Brendan Kobayashi Chou, Andrew Lewis-Pye and Patrick O'Grady, "Minimmit: Fast Finality with
 * Even Faster Blocks" (arXiv 2508.10862, 2025). The paper's M-notarisation is a notarisation here, and its
 * L-notarisation a finalisation.
 *
 * Model: up to f of n ≥ 5f + 1 nodes are Byzantine, but cannot forge signatures. Correct ones crash and recover
 * from their disks. Messages are lost, duplicated, delayed and reordered. Safe under full asynchrony; live
 * once messages arrive within Δ.
 *
 * It is Simplex with one round of voting, whose votes are counted against two thresholds:
 *
 *     propose ──► vote ──► M = 2f + 1: notarisation ──► L = n − f: finalisation, commit
 *     timeout ──► nullify ──► M: nullification
 *
 * If a block has L votes, at most 2f nodes did anything else: f that did not vote for it, and f Byzantine
 * voters. That is fewer than M. So no other block of its view is notarised, no correct voter ever sends
 * `nullify`, and the view is not nullified. No later block can therefore skip it. A view without such a block may
 * have several notarised blocks.
 *
 * This file has the voting rules. Proposals, the rule for parents and certificates are Simplex's, and are in
 * ../simplex/replica/replica.ts.
 */
export class Minimmit extends Replica {
  /** There is no `finalize` message: no rule sends one, and the decoder rejects it. */
  static override readonly schema = {
    ...Replica.schema,
    message: union(commonMessages) as unknown as typeof ReplicaMessage,
  }

  get faulty(): number {
    return maximumFaulty(this.host.nodes.length)
  }

  /** M, the quorum that ends a view. */
  get smallQuorum(): number {
    return 2 * this.faulty + 1
  }

  /** L, the quorum that commits. */
  get largeQuorum(): number {
    return this.host.nodes.length - this.faulty
  }

  signaturesNeeded(kind: Certificate['kind']): number {
    return kind === 'finalisation' ? this.largeQuorum : this.smallQuorum
  }

  // ── 1. On entering a view, start a timer. Vote for the leader's first valid proposal. ──

  /** The leader may enter the view Δ after this node, and its proposal takes another Δ. */
  get viewTimeout(): Micros {
    return 2 * this.delta
  }

  onProposal({ view, id }: Block): void {
    if (!this.hasSigned('nullify', view)) this.sign('vote', view, id)
  }

  // ── 2. When the timer fires, vote to skip the view, unless this node has voted for a block. ──

  /** A vote may be one of L that have already committed the block at another node. */
  onTimeout(): void {
    if (!this.hasSigned('vote', this.view)) this.sign('nullify', this.view)
  }

  // ── 3. After voting, send `nullify` only on proof that the block cannot get L votes. ──

  /** Without this rule, a leader that splits the votes could keep its view from ever ending. */
  nullifyIfContradicted(view: number): void {
    const own = this.ownStatement('vote', view)
    const tally = this.tallies.get(view)
    if (view !== this.view || own === undefined || tally === undefined) return
    if (this.hasSigned('nullify', view)) return
    let against = tally.nullify.size
    for (const [node, { block }] of tally.vote) {
      if (!equalBytes(block, own.block) && !tally.nullify.has(node)) against += 1
    }
    if (against >= this.smallQuorum) this.sign('nullify', view)
  }

  // ── 4. M votes notarise a block, and M `nullify` nullify the view. Either ends it. ──

  onStatement(statement: Statement): void {
    if (statement.kind === 'vote') {
      this.certify('notarisation', statement)
      this.certify('finalisation', statement)
    } else this.certify('nullification', statement)
    this.nullifyIfContradicted(statement.view)
  }

  /**
   * A notarisation may overtake the proposal. If nodes then left the view without voting, the block of a correct
   * leader could miss L.
   */
  onNotarisation({ view, block }: Certificate): void {
    if (!this.signed.has(view)) this.sign('vote', view, block)
  }

  // ── 5. L votes commit the block and its ancestors, also after this node has left the view. ──

  get finalisedBy(): Statement['kind'] {
    return 'vote'
  }
}
