// Mistakes that show only while the replicas' logs end on both sides of a boundary, planted in a
// correct Raft. The boundary is a power of ten, the range of a byte, a snapshot or a full batch.
//
// quorate check ./bench/bugs/boundary-mistakes.ts+sorted-as-text

import { defineProtocol, type NodeId } from 'quorate'
import { SnapshotLog } from './correct/snapshot-log.ts'

type VoteRequest = Parameters<SnapshotLog['onRequestVote']>[1]

class SortedAsText extends SnapshotLog {
  override reachedByMajority(of: Parameters<SnapshotLog['reachedByMajority']>[0]) {
    const matchIndex = this.lastIndex()
    const { readRound } = this
    const own = { matchIndex, nextIndex: matchIndex + 1, inFlight: [], isProbing: false, readRound }
    const reached = [own, ...this.progress.values()].map((progress) => `${of(progress)}`).sort()
    return Number(reached.at(-this.majority()))
  }
}

/** A node that may take a candidate's log for as long as its own, although it is shorter. */
abstract class WrongVoter extends SnapshotLog {
  abstract seemsAsLong(lastLogIndex: number): boolean

  override onRequestVote(from: NodeId, request: VoteRequest) {
    const isMisled = this.seemsAsLong(request.lastLogIndex)
    super.onRequestVote(from, isMisled ? { ...request, lastLogIndex: this.lastIndex() } : request)
  }
}

class ComparedAsText extends WrongVoter {
  seemsAsLong(lastLogIndex: number) {
    return `${lastLogIndex}` > `${this.lastIndex()}`
  }
}

class IndexInOneByte extends WrongVoter {
  seemsAsLong(lastLogIndex: number) {
    return lastLogIndex % 256 > this.lastIndex() % 256
  }
}

class EmptyAfterSnapshot extends WrongVoter {
  seemsAsLong() {
    return this.log.length === 0
  }
}

class CommitBeyondBatch extends SnapshotLog {
  override onAppendEntries(...[from, message]: Parameters<SnapshotLog['onAppendEntries']>) {
    super.onAppendEntries(from, message)
    const isFull = message.entries.length === this.parameters.maxBatchEntries
    if (isFull && this.termAt(message.prevLogIndex) === message.prevLogTerm)
      this.commitUpTo(Math.min(message.leaderCommit, this.lastIndex()))
  }
}

export default defineProtocol({
  name: 'boundary-mistakes',
  family: 'crash',
  shape: 'log',
  node: SnapshotLog,
  mutants: [
    {
      name: 'sorted-as-text',
      node: SortedAsText,
      bug: 'The leader sorts the indexes of the replicas as text, so 9 comes after 10.',
      breaks: ['state-machine safety', 'linearizability'],
    },
    {
      name: 'compared-as-text',
      node: ComparedAsText,
      bug: "A voter compares a candidate's last index with its own as text.",
      breaks: ['state-machine safety', 'linearizability'],
    },
    {
      name: 'index-in-one-byte',
      node: IndexInOneByte,
      bug: "A voter compares only the lowest byte of a candidate's last index with its own.",
      breaks: ['state-machine safety', 'linearizability'],
    },
    {
      name: 'empty-after-snapshot',
      node: EmptyAfterSnapshot,
      bug: 'A voter that has just compacted its whole log takes 0 for its last index.',
      breaks: ['state-machine safety', 'linearizability', 'progress'],
    },
    {
      name: 'commit-beyond-batch',
      node: CommitBeyondBatch,
      bug: 'After a full batch, a follower also commits the entries of its own that follow it.',
      breaks: ['state-machine safety', 'linearizability'],
    },
  ],
})
