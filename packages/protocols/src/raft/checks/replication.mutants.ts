import type { CheckWorld, Mutant, NodeId } from '@quorate/protocol-api'
import type { Entry, Message } from '../raft.messages.ts'
import { Raft } from '../raft.ts'
import { conflictingLogs, figure37, leaderAgain, longerLog } from './leader-change.worlds.ts'

class CommitsEarlierTerms extends Raft {
  override mayCommit(_index: number): boolean {
    return true
  }
}

class TruncatesMatchingLogs extends Raft {
  override firstNewEntry(prevLogIndex: number, _entries: readonly Entry[]): number {
    return Math.max(0, this.discardedIndex - prevLogIndex)
  }
}

class SkipsConsistencyCheck extends Raft {
  override matchesLog(prevLogIndex: number, _prevLogTerm: number): boolean {
    return prevLogIndex <= this.lastIndex
  }
}

class NeverLowersNextIndex extends Raft {
  override onAppendEntriesRejected(from: NodeId, message: Message<'appendEntriesRejected'>): void {
    const flow = this.flows[from]
    if (this.role !== 'leader' || message.term !== this.currentTerm || !flow) return
    flow.heard = true
    flow.state = 'probe'
    flow.awaitingProbe = false
    this.replicateTo(from)
  }
}

class AcceptsBeforeWriting extends Raft {
  override accept(leader: NodeId, matchIndex: number, round: number): void {
    const term = this.currentTerm
    this.host.sendEagerly(leader, { kind: 'appendEntriesAccepted', term, matchIndex, round })
  }
}

class CommitsBeyondAppend extends Raft {
  override committedNow(leaderCommit: number, _lastNewIndex: number): number {
    return Math.min(leaderCommit, this.lastIndex)
  }
}

class CountsUnwrittenEntries extends Raft {
  override append(index: number, entries: readonly Entry[]): void {
    super.append(index, entries)
    this.durableIndex = this.lastIndex
    if (this.role === 'leader') this.matchIndex[this.host.self] = this.lastIndex
  }
}

class TrustsWhatWasWritten extends Raft {
  override forgetWritesFrom(index: number): void {
    const { durableIndex } = this
    super.forgetWritesFrom(index)
    this.durableIndex = durableIndex
  }
}

class CountsEarlierTerms extends Raft {
  override onAppendEntriesAccepted(from: NodeId, message: Message<'appendEntriesAccepted'>): void {
    super.onAppendEntriesAccepted(from, { ...message, term: this.currentTerm })
  }
}

/** A leader crashes every 0.3 s, for 1.5 s. */
const crashingLeaders: readonly string[] = Array.from(
  { length: 80 },
  (_, i) => `crash:leader@${300 * (i + 1)}ms+1500ms`,
)

const slowDisks: CheckWorld = {
  name: 'an election, a write, asynchronous disks',
  nodes: 3,
  commands: [{ write: 'a' }],
  bounds: { timeouts: { election: 1 } },
  disk: 'asynchronous',
}

/** Planted bugs in replication and commitment. */
export const raftReplicationMutants: readonly Mutant<Raft>[] = [
  {
    name: 'commit-earlier-term',
    bug: 'a leader counts replicas to commit an entry of an earlier term (§3.6.2, figure 3.7)',
    breaks: ['leader completeness', 'state-machine safety', 'linearizability', 'assertion'],
    node: CommitsEarlierTerms,
    // Figure 3.7 needs leaders that crash early, one after another. Entries must also be sent one by one, or a
    // new leader's no-op travels with the entries of earlier terms and hides the bug.
    parameters: {
      electionTimeoutMs: 400,
      electionSpreadMs: 800,
      heartbeatMs: 100,
      maxEntriesPerAppend: 1,
      maxAppendsInFlight: 1,
      snapshotEntries: 10_000,
    },
    scenario: { network: 'wan', nodes: 5, for: '40s', faults: crashingLeaders },
    world: figure37,
  },
  {
    name: 'truncate-on-matching-append',
    bug: 'a follower truncates its log after an AppendEntries, even if the entries match (§3.5)',
    breaks: [
      'quorum on disk',
      'leader completeness',
      'state-machine safety',
      'linearizability',
      'assertion',
    ],
    node: TruncatesMatchingLogs,
  },
  {
    name: 'consistency-check-skipped',
    bug: 'a follower skips the consistency check on the previous entry (§3.5)',
    breaks: [
      'acknowledgements are durable',
      'quorum on disk',
      'log matching',
      'state-machine safety',
      'leader completeness',
      'linearizability',
    ],
    node: SkipsConsistencyCheck,
    world: conflictingLogs,
  },
  {
    name: 'next-index-not-lowered',
    bug: 'a leader does not lower nextIndex when a follower rejects its entries (§3.5)',
    breaks: ['progress'],
    node: NeverLowersNextIndex,
    // On a fast network the same message would bounce back and forth too often.
    scenario: { network: 'wan', nodes: 2, clients: 2, for: '16s' },
    world: {
      name: 'two servers, elections, a crash',
      nodes: 2,
      bounds: { timeouts: { election: 3 }, crashes: 1 },
      liveness: true,
    },
  },
  {
    name: 'accepted-before-written',
    bug: 'a follower acknowledges entries that its disk does not hold yet (§3.8)',
    breaks: [
      'acknowledgements are durable',
      'quorum on disk',
      'leader completeness',
      'state-machine safety',
      'linearizability',
    ],
    node: AcceptsBeforeWriting,
    scenario: { disk: '20ms' },
    world: slowDisks,
  },
  {
    name: 'commit-beyond-append',
    bug: 'a follower advances its commit index past the entries that it knows to match (§3.5)',
    breaks: [
      'quorum on disk',
      'state-machine safety',
      'leader completeness',
      'linearizability',
      'assertion',
    ],
    node: CommitsBeyondAppend,
    // Heartbeats to a follower that is receiving a snapshot match none of its log. So snapshot transfers must
    // be slow and frequent.
    parameters: {
      electionTimeoutMs: 150,
      electionSpreadMs: 150,
      heartbeatMs: 10,
      snapshotEntries: 10,
      trailingEntries: 0,
      snapshotChunkBytes: 16,
      maxBytesInFlight: 32,
    },
    scenario: { network: 'zones', for: '6s', clients: 5, thinkTime: '1ms' },
    world: {
      name: 'two elections, a write, a heartbeat',
      nodes: 3,
      commands: [{ write: 'a', node: 0 }],
      bounds: { timeouts: { election: 2, heartbeat: 1 } },
      only: [{ field: 'role', is: ['follower'], nodes: [2] }],
    },
  },
  {
    name: 'unwritten-entries-counted',
    bug: 'a leader counts its own copy of entries that are not on its disk yet (§10.2.1)',
    breaks: [
      'acknowledgements are durable',
      'quorum on disk',
      'leader completeness',
      'state-machine safety',
      'linearizability',
      'assertion',
    ],
    node: CountsUnwrittenEntries,
    scenario: { nodes: 3, disk: '20ms' },
    world: slowDisks,
  },
  {
    name: 'truncated-entries-counted',
    bug: 'a server counts truncated entries as still being on its disk (§3.5, §10.2.1)',
    breaks: ['acknowledgements are durable', 'quorum on disk', 'leader completeness'],
    node: TrustsWhatWasWritten,
    world: longerLog,
  },
  {
    name: 'earlier-terms-counted',
    bug: 'a leader counts acknowledgements from an earlier term (§3.5)',
    breaks: ['acknowledgements are durable', 'quorum on disk', 'leader completeness'],
    node: CountsEarlierTerms,
    foundBy: 'check',
    world: leaderAgain,
  },
]
