import type { Mutant } from '@quorate/protocol-api'
import type { Block } from '../../simplex/replica/messages.ts'
import type { Replica } from '../../simplex/replica/replica.ts'
import { Minimmit } from '../minimmit.ts'
import { earlyTimeout, timeoutsAfterOneCommit } from './minimmit.worlds.ts'

class TimesOutAfterVoting extends Minimmit {
  override onTimeout(): void {
    this.sign('nullify', this.view)
  }
}

class VotesAfterNullify extends Minimmit {
  override onProposal({ view, id }: Block): void {
    this.sign('vote', view, id)
  }
}

class SmallQuorumOf2f extends Minimmit {
  override get smallQuorum(): number {
    return Math.max(1, 2 * this.faulty)
  }
}

class IgnoresContradiction extends Minimmit {
  override nullifyIfContradicted(): void {}
}

class LeavesWithoutVoting extends Minimmit {
  override onNotarisation(): void {}
}

/** Planted bugs: rules that are right for Simplex, and rules that are easily left out. */
export const minimmitMutants: readonly Mutant<Replica>[] = [
  {
    name: 'no-late-vote',
    bug: 'a node leaves a view on a notarisation without voting for its block, so a correct leader’s block can miss n − f votes (the paper warns of this; Commonware’s specification lacks the rule)',
    breaks: ['notarised blocks are supported'],
    node: LeavesWithoutVoting,
  },
  {
    name: 'timeout-after-vote',
    bug: 'a node that has voted sends nullify when its timer fires, as in Simplex',
    breaks: ['finalised views are exclusive'],
    node: TimesOutAfterVoting,
    world: timeoutsAfterOneCommit,
  },
  {
    name: 'vote-after-nullify',
    bug: 'a node that has sent nullify still votes for the proposal, as in Simplex',
    breaks: ['votes are consistent', 'finalised views are exclusive'],
    node: VotesAfterNullify,
    world: earlyTimeout,
  },
  {
    name: 'small-quorum-of-2f',
    bug: '2f votes end a view, so a finalised view can also be nullified',
    breaks: ['certificates have a quorum'],
    node: SmallQuorumOf2f,
    world: earlyTimeout,
  },
  {
    name: 'no-nullify-after-vote',
    bug: 'a node that has voted never sends nullify, even if 2f + 1 nodes contradict it',
    breaks: ['progress'],
    node: IgnoresContradiction,
    scenario: { nodes: 6, byzantine: ['1=splits-votes'] },
  },
]
