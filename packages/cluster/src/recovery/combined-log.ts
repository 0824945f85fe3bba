import { encode, type StateMachine, type StoredLog } from '@quorate/protocol-api'
import { Sessions } from '@quorate/state-machines'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { haveMembersChanged } from '../members/member-table.ts'
import { readChecksummed } from '../storage/checksummed-file.ts'
import { replayingLog } from '../storage/log-replay.ts'
import { handleOf } from '../storage/snapshot-format.ts'
import type { DirectoryContents } from './directory-contents.ts'
import { estimatedSnapshot, type FoundSnapshot, knownEntryOf } from './found-snapshots.ts'
import { type FoundEntry, haveSameWrite } from './log-rules.ts'
import { raftRules } from './raft-rules.ts'

/**
 * The best log that some directories of one cluster give together: the newest whole snapshot in any of them, and the
 * entries that follow it. A snapshot holds only committed entries, so an older one can never lead further.
 */
export class CombinedLog {
  readonly snapshot: FoundSnapshot | undefined
  readonly #entries: readonly FoundEntry[]
  readonly #isRaft: boolean

  /** @param sources at least one directory */
  constructor(sources: readonly DirectoryContents[]) {
    const [{ rules }] = sources as [DirectoryContents]
    this.#isRaft = rules === raftRules
    this.snapshot = usableSnapshots(sources).sort(
      (left, right) =>
        right.index - left.index ||
        Number(left.term === undefined) - Number(right.term === undefined),
    )[0]
    const { index, term } = this.snapshot ?? { index: 0, term: 0 }
    const runs = sources.flatMap(({ runs, committed }) => [
      ...runs,
      { entries: committed, snapshots: [] },
    ])
    this.#entries =
      term === undefined ? [] : rules.follow({ index, term }, runs, describeSources(sources))
  }

  get snapshotIndex(): number {
    return this.snapshot?.index ?? 0
  }

  get isEmpty(): boolean {
    return this.snapshot === undefined && this.#entries.length === 0
  }

  get lastIndex(): number {
    return this.snapshotIndex + this.#entries.length
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.snapshot?.term ?? 0
  }

  get stored(): StoredLog {
    const { snapshot, snapshotIndex, lastTerm } = this
    return {
      snapshot: snapshot && handleOf({ number: snapshot.number, id: snapshot.label?.id }),
      snapshotIndex,
      entries: this.#entries.map(({ write }) => write),
      lastTerm,
    }
  }

  /** Whether this log's entries are known to be the ones that another node's snapshot covers. */
  leadsTo({ index, term }: FoundSnapshot): boolean {
    if (index < this.snapshotIndex || index > this.lastIndex) return false
    const covered = this.#entries.slice(0, index - this.snapshotIndex)
    return (
      (this.#isRaft && covered.at(-1)?.term === term) ||
      covered.every(({ isCommitted }) => isCommitted)
    )
  }

  /** Whether another log ends with an entry of this log, or with its snapshot. */
  passesThrough(other: CombinedLog): boolean {
    if (other.lastIndex < this.snapshotIndex) return false
    return other.lastIndex <= this.lastIndex && other.#entries.every((entry) => !this.#lacks(entry))
  }

  /** The writes in a directory's log that this log does not have. */
  droppedFrom({ entries }: DirectoryContents): FoundEntry[] {
    return entries.filter((entry) => entry.write !== undefined && this.#lacks(entry))
  }

  /**
   * Restores the snapshot into an empty state machine, and applies the entries.
   * @param applied called with the index of the snapshot or of an entry, when the machine has the state after it
   * @returns the client sessions, for `seedDataDirectory`
   * @throws DataLossError if the snapshot has been damaged since it was found
   */
  replayInto(
    machine: StateMachine,
    maxSessions: number,
    applied?: (index: number) => void,
  ): Uint8Array {
    const content = this.snapshot && readChecksummed(this.snapshot.path, this.snapshot.start)
    const sessions = withoutPauses(
      replayingLog(machine, this.stored, content, maxSessions, applied),
    )
    // The new cluster's log starts again at index 1, and its own sessions must count as more recent.
    for (const session of sessions.values()) session.lastUsed = 0
    return encode(Sessions, sessions)
  }

  /** An entry that the snapshot covers cannot be compared, and counts as included. */
  #lacks(entry: FoundEntry): boolean {
    if (entry.index <= this.snapshotIndex) return false
    const own = this.#entries[entry.index - this.snapshotIndex - 1]
    return own === undefined || !haveSameWrite(own, entry)
  }
}

function usableSnapshots(sources: readonly DirectoryContents[]): FoundSnapshot[] {
  const directoryIds = new Set(
    sources.flatMap(({ owner, identity }) => [
      owner?.directory,
      ...(identity?.directories ?? []).map(({ id }) => id),
    ]),
  )
  const runs = sources.flatMap(({ runs }) => runs)
  return sources.flatMap(({ snapshotFiles, named, isLogIntact }) =>
    snapshotFiles.flatMap((file) => {
      // A peer's snapshot is in the wrong place for a start, but is as good as any for a recovery.
      if (file.label && !directoryIds.has(file.label.owner.directory)) return []
      const entry = knownEntryOf(file, named)
      if (entry) return { ...file, index: entry.index, term: entry.term }
      return (isLogIntact ? undefined : estimatedSnapshot(file, named, runs)) ?? []
    }),
  )
}

function describeSources(sources: readonly DirectoryContents[]) {
  const cluster = sources.find(({ owner }) => owner?.cluster)?.owner?.cluster
  const intact = new Set(
    sources.flatMap(({ owner, isLogIntact }) => (isLogIntact ? (owner?.node ?? []) : [])),
  )
  return {
    hasQuorum: cluster !== undefined && 2 * intact.size > cluster.voters,
    hasOneMember:
      cluster?.nodes === 1 &&
      sources.every(({ identity }) => identity && !haveMembersChanged(identity)),
  }
}
