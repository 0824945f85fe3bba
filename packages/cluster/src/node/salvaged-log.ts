import { type Session, Sessions } from '@quorate/core/machines'
import { decode, type StoredLog } from '@quorate/core/model'
import { readChecksummed } from '../storage/checksummed-file.ts'
import { readLabel } from '../storage/file-label.ts'
import { DataLossError } from '../storage/log-format.ts'
import type { NumberedFiles } from '../storage/numbered-files.ts'
import { handleOf, headOf, snapshotIdOf } from '../storage/snapshot-format.ts'

/** The last entry that changed a snapshot's sessions. Later entries that the snapshot covers have no effect. */
interface LastWrite {
  readonly index: number
  readonly client: number | undefined
}

/**
 * Combines the readable part of a damaged log with the newest snapshot. A snapshot's record is written after the
 * entries that arrive while the snapshot is saved. So the log may have lost that record and still have those entries,
 * while the older snapshot that it names is deleted.
 */
export function salvagedLog(log: StoredLog, snapshots: NumberedFiles): StoredLog {
  const numbers = snapshots.numbers()
  const newest = numbers.at(-1)
  const named = log.snapshot && snapshotIdOf(log.snapshot).number
  if (newest === undefined || newest === named) return log
  const canReplay = named !== undefined && numbers.includes(named)
  const onlySnapshot = {
    ...log,
    snapshot: handleOf({ number: newest, id: undefined }),
    entries: [],
  }
  const sessions = sessionsIn(snapshots.pathOf(newest))
  // Restoring the damaged snapshot then fails with a message that names it.
  if (sessions === undefined) return canReplay ? log : onlySnapshot
  const { index, client } = lastWriteOf(sessions)
  const covered = Math.max(0, index - log.snapshotIndex)
  const snapshotIndex = log.snapshotIndex + covered
  // A snapshot from the leader may be ahead of the log, or replace entries that were never committed.
  if (covered > 0 && log.entries[covered - 1]?.request.client !== client)
    return { ...onlySnapshot, snapshotIndex }
  return canReplay ? log : { ...onlySnapshot, snapshotIndex, entries: log.entries.slice(covered) }
}

/** Undefined if the snapshot is damaged. */
function sessionsIn(path: string): Map<number, Session> | undefined {
  try {
    return decode(Sessions, headOf(readChecksummed(path, readLabel(path).start)).sessions)
  } catch (error) {
    if (error instanceof DataLossError) return undefined
    throw error
  }
}

/** A snapshot file does not store its index, but each session has the index of its latest entry. */
function lastWriteOf(sessions: ReadonlyMap<number, Session>): LastWrite {
  let last: LastWrite = { index: 0, client: undefined }
  for (const [client, { lastUsed: index }] of sessions)
    if (index > last.index) last = { index, client }
  return last
}
