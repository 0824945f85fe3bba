import { encode, type NodeId } from '@quorate/protocol-api'
import type { RequestRun } from '@quorate/state-machines/lost-sessions'
import { Entry, type RaftMessage } from '../raft/raft.messages.ts'
import type { Raft } from '../raft/raft.ts'
import type { EntryId } from './entry-id.ts'
import { type AppliedSessions, LogComparison, type LogComparisonParts } from './log-comparison.ts'

/** Checks Leader Completeness at run time: a leader has every entry that was committed before its term (§3.6.3). */
export class RaftLogComparison extends LogComparison<RaftMessage> {
  readonly #raft: Raft
  #notedTerm = 0

  constructor(raft: Raft, parts: LogComparisonParts<RaftMessage>) {
    super(parts)
    this.#raft = raft
  }

  protected get term(): number {
    return this.#raft.currentTerm
  }

  protected get isLeader(): boolean {
    return this.#raft.role === 'leader'
  }

  protected get lastIndex(): number {
    return this.#raft.lastIndex
  }

  protected get lastCommitted(): EntryId {
    return this.#idAt(this.#raft.commitIndex)
  }

  protected get applied(): AppliedSessions {
    return { sessions: this.#raft.sessions, index: this.#raft.lastApplied }
  }

  /** Only a client's first request is certain to run. A later request is refused if the session has expired. */
  protected override unappliedRuns(): [number, RequestRun][] {
    const raft = this.#raft
    const runs: [number, RequestRun][] = []
    for (let index = raft.lastApplied + 1; index <= raft.commitIndex; index += 1) {
      const { content } = raft.entryAt(index)
      if (content.kind === 'write' && content.request.sequence === 1)
        runs.push([content.request.client, { sequence: 1, lastUsed: index }])
    }
    return runs
  }

  protected digestAt(index: number): Uint8Array | undefined {
    const raft = this.#raft
    if (index <= raft.discardedIndex || index > raft.lastIndex) return undefined
    return raft.host.hash(encode(Entry, raft.entryAt(index)))
  }

  /** Only committed entries count, since a leader's first entry may yet be overwritten (figure 3.7). */
  protected noteTermStarts(): void {
    const raft = this.#raft
    while (this.#notedTerm < raft.termAt(raft.commitIndex)) {
      const isCompacted = this.#notedTerm < raft.discardedTerm
      const start = this.#idAt(
        isCompacted ? raft.discardedIndex : raft.firstIndexOfTerm(this.#notedTerm + 1),
      )
      this.noteTermStart(start)
      this.#notedTerm = start.term
    }
  }

  protected leaderTermOf({ kind, term }: RaftMessage): number | undefined {
    return kind === 'appendEntries' || kind === 'installSnapshot' ? term : undefined
  }

  /** The election restriction looks only at the last entry, so it cannot tell two histories apart (§3.6.1). */
  protected occasionOf(message: RaftMessage): string | undefined {
    const asksForVote = message.kind === 'requestPreVote' || message.kind === 'requestVote'
    if (!asksForVote || this.#raft.commitIndex === 0) return undefined
    const { lastLogIndex, lastLogTerm } = message
    return this.#raft.isUpToDate(lastLogIndex, lastLogTerm)
      ? `candidate with entry ${lastLogIndex} of term ${lastLogTerm}`
      : undefined
  }

  protected override contradicts(message: RaftMessage): boolean {
    if (message.kind === 'installSnapshot')
      return this.#conflicts(message.lastIncludedIndex, message.lastIncludedTerm)
    if (message.kind !== 'appendEntries') return false
    const { prevLogIndex, prevLogTerm, entries } = message
    // By Log Matching, the last of the entries that should be committed stands for all of them.
    const count = Math.min(entries.length, this.#raft.commitIndex - prevLogIndex)
    return count > 0
      ? this.#conflicts(prevLogIndex + count, (entries[count - 1] as Entry).term)
      : this.#conflicts(prevLogIndex, prevLogTerm)
  }

  protected override acknowledgedBy(peer: NodeId): EntryId {
    return this.#idAt(this.#raft.matchIndex[peer] ?? 0)
  }

  /** An acknowledgement leaves only once the entry is on disk, and only a later leader can remove that entry. */
  protected override hasLost({ index, term }: EntryId, leaderTerm: number): boolean {
    const raft = this.#raft
    if (raft.currentTerm > leaderTerm) return false
    return term === 0 ? index > raft.lastIndex : !raft.matchesLog(index, term)
  }

  /** Whether a log with this entry lacks one that is committed here. Terms never decrease along a log. */
  #conflicts(index: number, term: number): boolean {
    const raft = this.#raft
    // A heartbeat has term 0 for an entry that the leader has compacted.
    if (term === 0) return false
    if (index < raft.discardedIndex) return term > raft.discardedTerm
    if (index > raft.commitIndex) return term < raft.termAt(raft.commitIndex)
    return term !== raft.termAt(index)
  }

  #idAt(index: number): EntryId {
    return { index, term: this.#raft.termAt(index) }
  }
}
