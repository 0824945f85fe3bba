import { CommitRule, type SlotStatus } from '../commit-rule.ts'
import { blocksOf, countAuthors, historyOf } from '../dag.ts'
import type { Block } from '../mysticeti.messages.ts'

// Decision rules with one plausible mistake each. Each is right on almost every DAG.

export class PassesUndecidedSlots extends CommitRule {
  override tryDecide(firstRound: number, lastRound: number): SlotStatus[] {
    const statuses = super.tryDecide(firstRound, lastRound)
    const last = statuses.findLastIndex(({ kind }) => kind === 'commit')
    return statuses.map((status, at) =>
      at < last && status.kind === 'undecided' ? { kind: 'skip' } : status,
    )
  }
}

export class AnyPathCommits extends CommitRule {
  override isCertifiedLink(anchor: Block, proposal: Block): boolean {
    return historyOf(this.dag, anchor, ({ round }) => round >= proposal.round).includes(proposal)
  }
}

export class VotesCommit extends CommitRule {
  override isCommitted(proposal: Block): boolean {
    return this.isQuorum(this.votes(proposal))
  }
}

export class FewNonVotesSkip extends CommitRule {
  override isSkipped(round: number): boolean {
    return countAuthors(this.nonVotes(round)) > this.nodes - this.quorum
  }
}

export class OneCertificateCommits extends CommitRule {
  override isCommitted(proposal: Block): boolean {
    return this.certificates(proposal, blocksOf(this.dag, proposal.round + 2)).length > 0
  }
}

export class AnchorTooEarly extends CommitRule {
  override anchorOf(round: number, later: (round: number) => SlotStatus): number {
    return super.anchorOf(round - 1, later)
  }
}

export class CertificateOutsideAnchor extends CommitRule {
  override isCertifiedLink(_anchor: Block, proposal: Block): boolean {
    return this.certificates(proposal, blocksOf(this.dag, proposal.round + 2)).length > 0
  }
}
