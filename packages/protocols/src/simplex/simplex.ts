import type { Micros } from '@quorate/protocol-api'
import { maximumFaulty } from '../bft-log/quorum.ts'
import type { Block, Certificate, Statement } from './replica/messages.ts'
import { Replica } from './replica/replica.ts'

/**
 * Simplex: Benjamin Y. Chan and Rafael Pass, "Simplex Consensus: A Simple and Fast Consensus Protocol"
 * (TCC 2023). The paper calls a view an iteration, and `nullify` a vote for the dummy block. Its messages carry
 * whole chains; here a block names its parent and missing data is fetched, as in Commonware's specification.
 *
 * Model: up to f of n > 3f nodes are Byzantine, but cannot forge signatures. Correct ones crash and recover
 * from their disks. Messages are lost, duplicated, delayed and reordered. Safe under full asynchrony; live
 * once messages arrive within Δ.
 *
 * Each view has a new leader, and every message goes to every node:
 *
 *     propose ──► vote ──► notarisation ──► finalize ──► finalisation: commit
 *     timeout ──► nullify ──► nullification
 *
 * A notarisation or a nullification begins the next view. A block may skip only nullified views.
 *
 * There are no locks. Safety follows from two quorum intersections. A correct node votes once in a view,
 * so at most one block of the view is notarised. It never signs both `finalize` and `nullify`, so a finalised
 * view is not nullified. No later block can therefore skip a finalised one.
 *
 * This file has the voting rules. Proposals, the rule for parents and certificates are shared with Minimmit,
 * and are in replica/replica.ts.
 */
export class Simplex extends Replica {
  get faulty(): number {
    return maximumFaulty(this.host.nodes.length)
  }

  /** Every certificate needs a quorum of n − f. Any two quorums share a correct node. */
  signaturesNeeded(): number {
    return this.host.nodes.length - this.faulty
  }

  // ── 1. On entering a view, start a timer. The leader proposes a block. ──

  /** The leader may enter the view Δ after this node. Its proposal takes another Δ, and the votes a third. */
  get viewTimeout(): Micros {
    return 3 * this.delta
  }

  // ── 2. Vote for the leader's first proposal, if its parent is notarised and the views between are nullified. ──

  onProposal({ view, id }: Block): void {
    this.sign('vote', view, id)
  }

  // ── 3. When the timer fires, vote to skip the view, even after a vote for its block. ──

  onTimeout(): void {
    this.sign('nullify', this.view)
  }

  // ── 4. A quorum of votes notarises the block, and a quorum of `nullify` nullifies the view. Either ends it. ──

  onStatement(statement: Statement): void {
    switch (statement.kind) {
      case 'vote':
        return this.certify('notarisation', statement)
      case 'nullify':
        return this.certify('nullification', statement)
      case 'finalize':
        return this.certify('finalisation', statement)
    }
  }

  /** `finalize` says that this node has left the view without sending `nullify`, and so never will. */
  onNotarisation({ view, block }: Certificate): void {
    if (!this.hasSigned('nullify', view)) this.sign('finalize', view, block)
  }

  // ── 5. A quorum of `finalize` commits the block and its ancestors. ──

  get finalisedBy(): Statement['kind'] {
    return 'finalize'
  }
}
