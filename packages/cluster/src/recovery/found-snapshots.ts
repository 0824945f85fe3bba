import { decode } from '@quorate/protocol-api'
import { type Session, Sessions } from '@quorate/state-machines'
import {
  contentOffset,
  hasValidChecksum,
  isMediaError,
  readChunks,
} from '../storage/checksummed-file.ts'
import { Disk } from '../storage/disk.ts'
import { type EntryId, type FileStart, readLabel } from '../storage/file-label.ts'
import { DataLossError } from '../storage/log-format.ts'
import { NumberedFiles } from '../storage/numbered-files.ts'
import { checkSnapshotLabel, headOf, snapshotIdOf } from '../storage/snapshot-format.ts'
import type { NamedSnapshot, RunContents } from './log-rules.ts'

/** A file that is a whole snapshot, whoever wrote it. */
export interface SnapshotFile extends FileStart {
  readonly path: string
  /** The number in its name. */
  readonly number: number
}

/** A snapshot that a recovery can begin with. */
export interface FoundSnapshot extends SnapshotFile {
  readonly index: number
  /** Undefined if it is not known, so that no entry can follow. */
  readonly term: number | undefined
}

/** The whole snapshots in a directory, and what is wrong with the others, by path. */
export async function readSnapshotFiles(
  directory: string,
): Promise<{ readonly files: SnapshotFile[]; readonly damage: Map<string, string> }> {
  const numbered = snapshotsIn(directory)
  const files: SnapshotFile[] = []
  const damage = new Map<string, string>()
  for (const number of numbered.numbers()) {
    const path = numbered.pathOf(number)
    try {
      const found = readLabel(path)
      if (await hasValidChecksum(path, found.start)) files.push({ ...found, path, number })
      else damage.set(path, `${path} does not match its checksum`)
    } catch (error) {
      if (!(error instanceof DataLossError || isMediaError(error))) throw error
      damage.set(path, error instanceof DataLossError ? error.damage : `${path} cannot be read`)
    }
  }
  return { files, damage }
}

/**
 * What is wrong with the snapshot that a log refers to; undefined if it is the right file, and whole.
 * @param damage as `readSnapshotFiles` returns it
 */
export function damageOfNamed(
  { handle }: NamedSnapshot,
  {
    directory,
    directoryId,
  }: { readonly directory: string; readonly directoryId: string | undefined },
  damage: ReadonlyMap<string, string>,
): string | undefined {
  const id = snapshotIdOf(handle)
  const path = snapshotsIn(directory).pathOf(id.number)
  try {
    if (!damage.has(path)) checkSnapshotLabel(path, id, directoryId)
    return damage.get(path)
  } catch (error) {
    if (error instanceof DataLossError) return error.damage
    throw error
  }
}

/** The entry that a file ends with, according to its label or to a record that refers to it. */
export function knownEntryOf(
  file: SnapshotFile,
  named: readonly NamedSnapshot[],
): EntryId | undefined {
  const refersToFile = ({ handle }: NamedSnapshot) => {
    const { number, id } = snapshotIdOf(handle)
    return number === file.number && id === file.label?.id
  }
  return file.label?.entry ?? named.find(refersToFile)
}

/**
 * Estimates the entry that a snapshot of format 2 ends with, when the record that says so is lost. Each session has the
 * index of its client's latest write, and the entries after the latest of those have had no effect.
 * @param named the snapshots that the readable records of its directory refer to
 * @param runs of all directories of the cluster
 */
export function estimatedSnapshot(
  file: SnapshotFile,
  named: readonly NamedSnapshot[],
  runs: readonly RunContents[],
): FoundSnapshot | undefined {
  const earlier = named.filter(({ handle }) => snapshotIdOf(handle).number <= file.number)
  // Once a node has written a label, all its later snapshots have one.
  if (!file.label && earlier.some(({ handle }) => snapshotIdOf(handle).id !== undefined))
    return undefined
  let last = { index: 0, client: -1 }
  for (const [client, { lastUsed: index }] of sessionsIn(file))
    if (index > last.index) last = { index, client }
  const previous = earlier.at(-1) ?? { index: 0, term: 0 }
  if (last.index <= previous.index) return { ...file, index: previous.index, term: previous.term }
  const same = runs
    .flatMap(({ entries }) => entries)
    .findLast(({ index, write }) => index === last.index && write?.request.client === last.client)
  return { ...file, index: last.index, term: same?.term }
}

/** Reads only the beginning of the file, whose checksum was verified when it was found. */
export function sessionsIn({ path, start }: SnapshotFile): Map<number, Session> {
  return decode(Sessions, headOf(readChunks(path, start + contentOffset)).sessions)
}

function snapshotsIn(directory: string): NumberedFiles {
  return new NumberedFiles(new Disk(), directory, 'snapshot')
}
