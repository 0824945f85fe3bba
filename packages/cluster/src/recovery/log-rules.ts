import type { AnyNode, SnapshotHandle, StoredLog } from '@quorate/protocol-api'
import type { EntryId } from '../storage/file-label.ts'

/** An entry that some record or checkpoint holds. It may never have been committed. */
export interface FoundEntry extends EntryId {
  /** Undefined for an entry that is not a write. */
  readonly write: StoredLog['entries'][number]
  /** In Raft, the term of the entry before it, if the records show that. */
  readonly previousTerm?: number | undefined
  /** Whether the files show that it was committed. */
  readonly isCommitted?: boolean
}

/** A snapshot that a record or a checkpoint refers to. */
export interface NamedSnapshot extends EntryId {
  readonly handle: SnapshotHandle
}

/** A `RecordRun`, decoded. */
export interface DecodedRun {
  /** A node with the durable fields before the first record; undefined if those are lost. */
  readonly node: AnyNode | undefined
  /** If they are lost: the last entry that they had, if a label says it. */
  readonly lastEntry: EntryId | undefined
  readonly records: Iterable<unknown>
}

/** Both lists are in the order in which they were written. */
export interface RunContents {
  readonly entries: readonly FoundEntry[]
  readonly snapshots: readonly NamedSnapshot[]
}

/** What is known about the nodes whose entries are combined. */
interface Sources {
  /** Whether a majority of the voters is among them, with intact logs. */
  readonly hasQuorum: boolean
  /** Whether the cluster has only ever had one member, which never replaces an entry. */
  readonly hasOneMember: boolean
}

/** How a protocol's entries are read from parts of logs, and how they fit together. */
export interface LogRules {
  /** Whether writing an entry deletes those after it. */
  readonly truncates: boolean
  /** Whether `follow` gives every committed entry, if it is given the logs of a majority. */
  readonly isCompleteWithQuorum: boolean
  read(run: DecodedRun): RunContents
  /** The entries that follow a snapshot, or the empty state, up to the first gap. */
  follow(base: EntryId, runs: readonly RunContents[], sources: Sources): FoundEntry[]
}

/** The entries after `index` in all runs, by their index. */
export function entriesAfter(
  index: number,
  runs: readonly RunContents[],
): Map<number, FoundEntry[]> {
  const byIndex = new Map<number, FoundEntry[]>()
  for (const { entries } of runs) {
    for (const entry of entries) {
      if (entry.index <= index) continue
      const others = byIndex.get(entry.index)
      if (others) others.push(entry)
      else byIndex.set(entry.index, [entry])
    }
  }
  return byIndex
}

/** The entries of one node's log after its last snapshot, as far as its records show them, in ascending order. */
export function latestEntries({ truncates }: LogRules, runs: readonly RunContents[]): FoundEntry[] {
  const latest = new Map<number, FoundEntry>()
  let lastIndex = 0
  for (const entry of runs.flatMap(({ entries }) => entries)) {
    latest.set(entry.index, entry)
    lastIndex = truncates ? entry.index : Math.max(lastIndex, entry.index)
  }
  // A snapshot from the leader may have replaced entries that were never committed.
  const snapshotIndex = runs.flatMap(({ snapshots }) => snapshots).at(-1)?.index ?? 0
  return [...latest.values()]
    .filter(({ index }) => index > snapshotIndex && index <= lastIndex)
    .sort((left, right) => left.index - right.index)
}

/** Whether two entries have the same effect. A new leader of Multi-Paxos proposes an old value in its own ballot. */
export function haveSameWrite({ write }: FoundEntry, other: FoundEntry): boolean {
  const [left, right] = [write?.request, other.write?.request]
  return left?.client === right?.client && left?.sequence === right?.sequence
}
