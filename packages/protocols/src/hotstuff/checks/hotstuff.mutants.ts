import type { Micros, Mutant, NodeId } from '@quorate/protocol-api'
import type { Request } from '@quorate/state-machines/signed-request'
import { maximumFaulty } from '../../bft-log/quorum.ts'
import type { Block, Certificate } from '../hotstuff.messages.ts'
import { HotStuff } from '../hotstuff.ts'
import { equivocation, forgedRequests, paddedCertificates } from './hotstuff.worlds.ts'

class IgnoresLock extends HotStuff {
  override safeNode(_block: Block): boolean {
    return true
  }
}

class NeverUnlocks extends HotStuff {
  override isUnlockedBy(_justify: Certificate): boolean {
    return false
  }
}

class CommitsTwoChains extends HotStuff {
  override decidedBy(certificate: Certificate): Block | undefined {
    const second = this.blockOf(certificate)
    const first = second && this.blockOf(second.justify)
    return first !== undefined && second?.view === first.view + 1 ? first : undefined
  }
}

class SkipsDummyNodes extends HotStuff {
  override areDirect(_first: Block, _second: Block, _third: Block): boolean {
    return true
  }
}

class VotesFromMemory extends HotStuff {
  override recordVote({ view, id: block }: Block): number {
    this.apply({ kind: 'vote', view, block })
    return 0
  }
}

class LocksInMemory extends HotStuff {
  override recordLock(certificate: Certificate): void {
    this.apply({ kind: 'lock', certificate })
  }
}

class QuorumOf2f extends HotStuff {
  override get quorum(): number {
    return Math.max(1, 2 * maximumFaulty(this.host.nodes.length))
  }
}

class CountsVotesTwice extends HotStuff {
  override mayFollow(node: NodeId, last: NodeId): boolean {
    return node >= last
  }
}

class TrustsCheckpoints extends HotStuff {
  override isCheckpoint(): boolean {
    return true
  }
}

class TrustsTimeouts extends HotStuff {
  override isTimeoutCertificate(): boolean {
    return true
  }
}

class TrustsLeaders extends HotStuff {
  override isGenuine(_request: Request): boolean {
    return true
  }
}

class TimeoutsDoNotGrow extends HotStuff {
  override get viewsTimedOut(): number {
    return 0
  }
}

class WaitsTooLong extends HotStuff {
  override get viewTimeout(): Micros {
    return 60 * super.viewTimeout
  }
}

const forks = ['no conflicting commits', 'state-machine safety', 'linearizability', 'assertion']

/** Planted bugs: the classic mistakes in locking, counting, durability and verification. */
export const hotStuffMutants: readonly Mutant<HotStuff>[] = [
  {
    name: 'lock-ignored',
    bug: 'a node votes for blocks that conflict with its lock (algorithm 1, safeNode)',
    breaks: forks,
    node: IgnoresLock,
  },
  {
    name: 'liveness-rule-removed',
    bug: 'a locked node never votes for another branch, even with a higher certificate (algorithm 1, line 27)',
    breaks: ['progress'],
    node: NeverUnlocks,
    scenario: { nodes: 7, byzantine: ['0=locks-one-node', '1=locks-one-node'] },
  },
  {
    name: 'two-chain-commit',
    bug: 'a two-chain commits, but nodes still lock as late as for a three-chain (half of algorithm 6)',
    breaks: forks,
    node: CommitsTwoChains,
  },
  {
    name: 'dummy-nodes-skipped',
    bug: 'a three-chain commits though its views are not consecutive (section 5, dummy nodes)',
    breaks: forks,
    node: SkipsDummyNodes,
    scenario: {
      nodes: 4,
      byzantine: ['0=extends-hidden-block'],
      faults: ['crash:3@1s+1s', 'crash:3@3s+1s'],
    },
  },
  {
    name: 'vote-not-persisted',
    bug: 'a node votes without writing its vote to disk',
    breaks: ['vote durability', 'certificate uniqueness', ...forks],
    node: VotesFromMemory,
  },
  {
    name: 'lock-not-persisted',
    bug: 'a node forgets its lock in a crash',
    breaks: ['vote durability', ...forks],
    node: LocksInMemory,
  },
  {
    name: 'quorum-of-2f',
    bug: 'a quorum is 2f votes, so that two quorums may share only Byzantine voters',
    breaks: ['certificates have a quorum'],
    node: QuorumOf2f,
    world: equivocation,
    scenario: { byzantine: ['0=twins'] },
  },
  {
    name: 'votes-counted-twice',
    bug: 'a certificate may count one node’s vote several times',
    breaks: ['certificates have a quorum'],
    node: CountsVotesTwice,
    world: paddedCertificates,
    scenario: { byzantine: ['0=pads-certificates'] },
  },
  {
    name: 'checkpoints-unchecked',
    bug: 'state transfer accepts a state without checking its signatures',
    breaks: ['snapshots agree'],
    node: TrustsCheckpoints,
    parameters: { checkpointBlocks: 5 },
    scenario: { nodes: 4, byzantine: ['0=forges-checkpoints'] },
  },
  {
    name: 'timeout-certificate-unchecked',
    bug: 'a node changes views without checking the timeout certificate (DiemBFT v4)',
    breaks: ['certificates have a quorum'],
    node: TrustsTimeouts,
    scenario: { nodes: 4, byzantine: ['0=forges-timeouts'] },
  },
  {
    name: 'client-signature-unchecked',
    bug: 'a node votes for requests that their clients did not sign',
    breaks: ['linearizability', 'exactly once'],
    node: TrustsLeaders,
    world: forgedRequests,
    scenario: { byzantine: ['0=forges-requests'] },
  },
  {
    name: 'timeouts-too-long',
    bug: 'the view timeout is sixty times too long',
    breaks: ['bounded timeouts', 'progress'],
    node: WaitsTooLong,
  },
  {
    name: 'timeouts-do-not-grow',
    bug: 'the view timeout never grows, so it stays too short for a slow network (algorithm 5)',
    breaks: ['progress'],
    node: TimeoutsDoNotGrow,
    parameters: { viewTimeoutMs: 20 },
    scenario: { network: 'wan', for: '10s' },
  },
]
