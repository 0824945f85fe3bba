import type { Micros, Mutant, NodeId } from '@quorate/protocol-api'
import type { Message } from '../raft.messages.ts'
import { Raft } from '../raft.ts'
import { longerLog } from './leader-change.worlds.ts'

class VotesFromMemory extends Raft {
  override recordVote(candidate: NodeId): void {
    this.apply({ kind: 'vote', term: this.currentTerm, votedFor: candidate })
  }
}

class VotesTwice extends Raft {
  override mayVoteFor(_candidate: NodeId, message: Message<'requestVote'>): boolean {
    return this.isUpToDate(message.lastLogIndex, message.lastLogTerm)
  }
}

class VotesForAnyLog extends Raft {
  override isUpToDate(_lastLogIndex: number, _lastLogTerm: number): boolean {
    return true
  }
}

class ComparesOnlyLengths extends Raft {
  override isUpToDate(lastLogIndex: number, _lastLogTerm: number): boolean {
    return lastLogIndex >= this.lastIndex
  }
}

class CampaignsLate extends Raft {
  override randomElectionSpread(): Micros {
    return 60 * (this.minimumElectionTimeout + super.randomElectionSpread())
  }
}

/** Planted bugs in elections. */
export const raftElectionMutants: readonly Mutant<Raft>[] = [
  {
    name: 'vote-not-persisted',
    bug: 'a server votes without writing its vote to disk first (§3.8)',
    breaks: ['vote durability', 'election safety', 'log matching', 'assertion'],
    node: VotesFromMemory,
    world: {
      name: 'two candidates in one term, a crash',
      nodes: 3,
      bounds: { timeouts: { election: 3 }, crashes: 1 },
      atMost: { currentTerm: 1 },
      only: [{ field: 'role', is: ['follower'], nodes: [2] }],
    },
  },
  {
    name: 'two-votes-in-a-term',
    bug: 'a server grants a second vote in the same term (§3.4)',
    breaks: ['vote durability', 'election safety', 'log matching', 'assertion'],
    node: VotesTwice,
  },
  {
    name: 'stale-log-elected',
    bug: 'a server votes for candidates whose logs lack entries of its own (§3.6.1)',
    breaks: ['leader completeness', 'state-machine safety', 'linearizability', 'assertion'],
    node: VotesForAnyLog,
  },
  {
    name: 'longer-log-elected',
    bug: 'a server votes for any log that is as long as its own, ignoring the terms (§3.6.1)',
    breaks: ['leader completeness', 'state-machine safety', 'linearizability', 'assertion'],
    node: ComparesOnlyLengths,
    world: longerLog,
  },
  {
    name: 'late-elections',
    bug: 'the election timeout is sixty times too long (§3.4)',
    breaks: ['timely election'],
    node: CampaignsLate,
  },
]
