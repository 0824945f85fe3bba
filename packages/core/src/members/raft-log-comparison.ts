import { encode, type NodeId } from '../model/index.ts'
import { Entry, type RaftMessage } from '../protocols/raft/raft.messages.ts'
import type { Raft } from '../protocols/raft/raft.ts'
import { type EntryId, LogComparison, type LogComparisonParts } from './log-comparison.ts'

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

  /** A candidate whose last entry has a later term gets this node's vote, however short its log is. */
  protected occasionOf(message: RaftMessage): string | undefined {
    const asksForVote = message.kind === 'requestPreVote' || message.kind === 'requestVote'
    return asksForVote && message.lastLogTerm > this.#raft.lastTerm
      ? `candidate with term ${message.lastLogTerm}`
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
