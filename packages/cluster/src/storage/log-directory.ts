import type { LogPosition } from '@quorate/protocol-api'
import { joinPieces } from '@quorate/state-machines/pieces'
import { writeFileAtomically } from './atomic-file.ts'
import { readChecksummed, withChecksum } from './checksummed-file.ts'
import { Disk } from './disk.ts'
import {
  checkLabel,
  type EntryId,
  type ExpectedLabel,
  encodeLabel,
  type FileLabel,
  type FileOwner,
  fromOtherDirectory,
  newFileId,
  readableLabel,
  readLabel,
} from './file-label.ts'
import { LogFile, readLogFile } from './log-file.ts'
import { DataLossError } from './log-format.ts'
import { type Head, type HeadLabel, headPath, LogHead, readableHead } from './log-head.ts'
import type { LogOwner, RecoveredLog } from './log-recovery.ts'
import { NumberedFiles } from './numbered-files.ts'

// The files of a write-ahead log (WAL). `checkpoint-N` holds the durable fields after N records, and the segment
// `log-N` holds the records that follow. The two have the same label. The file `log` is the head.

/** The location and owner of a log. The directory must exist, and no other process may use it. */
export interface LogLocation {
  readonly disk: Disk
  readonly directory: string
  readonly owner: Pick<LogOwner, 'protocol' | 'node'>
}

/** The initial contents of a new log. */
export interface LogContents {
  /** The checkpoint, and how many records it covers. */
  readonly checkpoint?: { readonly position: LogPosition; readonly bytes: Uint8Array } | undefined
  readonly records: readonly Uint8Array[]
}

/** What `readLog` has found. */
export interface FoundLog {
  readonly head: Head
  /** The last segment. */
  readonly path: string
  readonly recovered: RecoveredLog
  /** The segments in use, in order. The first one follows the checkpoint. */
  readonly segments: readonly SegmentId[]
  readonly checkpointBytes: number
}

export interface SegmentId {
  /** The number of records before it. */
  readonly start: LogPosition
  /** The id in its label; undefined in format 2. */
  readonly id: number | undefined
}

export function filesOf({ disk, directory }: Omit<LogLocation, 'owner'>) {
  return {
    segments: new NumberedFiles(disk, directory, 'log'),
    checkpoints: new NumberedFiles(disk, directory, 'checkpoint'),
  }
}

/**
 * Writes a complete log. The head is written last, so that a crash leaves either this log or none.
 * @param owner for the labels; without it, the log has format 2
 */
export async function createLog(
  location: LogLocation,
  owner: FileOwner | undefined,
  { checkpoint, records }: LogContents,
): Promise<void> {
  const { segments, checkpoints } = filesOf(location)
  for (const files of [segments, checkpoints]) await files.removeBelow(Number.POSITIVE_INFINITY)
  const start = checkpoint?.position ?? 0
  const label = segmentLabel(owner, { start, id: undefined }, undefined)
  if (checkpoint) await writeCheckpoint(location, start, label, [checkpoint.bytes])
  const segment = await createSegment(location, start, label)
  try {
    const recordBytes = records.reduce((sum, { length }) => sum + length, 0)
    if (records.length > 0) await segment.append(records, recordBytes)
  } finally {
    await segment.close()
  }
  await LogHead.create(location.disk, location.directory, {
    label: owner && headLabel(owner, 0),
    position: start + records.length,
    commitIndex: 0,
  })
}

export function headLabel({ directory, node }: FileOwner, labelledFrom: number): HeadLabel {
  return { directory, node, labelledFrom }
}

/** The label of a segment and of the checkpoint before it. A segment without an id gets a new one. */
export function segmentLabel(
  owner: FileOwner | undefined,
  { start, id }: SegmentId,
  entry: EntryId | undefined,
): FileLabel | undefined {
  return owner && { owner, number: start, id: id ?? newFileId(), entry }
}

export function createSegment(
  location: LogLocation,
  position: LogPosition,
  label: FileLabel | undefined,
): Promise<LogFile> {
  const { protocol, node } = location.owner
  const path = filesOf(location).segments.pathOf(position)
  const preface = { protocol, node, position, checkpoint: undefined }
  return LogFile.create(location.disk, path, preface, label)
}

/** @returns the length of the file */
export function writeCheckpoint(
  location: LogLocation,
  position: LogPosition,
  label: FileLabel | undefined,
  pieces: Iterable<Uint8Array>,
): Promise<number> {
  function* file() {
    yield encodeLabel(label)
    yield* withChecksum(pieces)
  }
  return writeFileAtomically(location.disk, filesOf(location).checkpoints.pathOf(position), file())
}

/** What the label of the segment or the checkpoint with this number must say. */
export function expectedLabel(head: HeadLabel | undefined, number: number): ExpectedLabel {
  const isRequired = head !== undefined && number >= head.labelledFrom
  // No directory has the empty id, so in format 2 every labelled file is a misplaced one.
  return { directory: head?.directory ?? '', number, isRequired }
}

/** The directory that the head and a segment agree on. A single file could be the misplaced one. */
export function labelledOwnerOf(directory: string): FileOwner | undefined {
  const id = readableHead(directory)?.label?.directory
  if (id === undefined) return undefined
  const { segments } = filesOf({ disk: new Disk(), directory })
  const labels = segments.numbers().map((number) => readableLabel(segments.pathOf(number)))
  return labels.find((label) => label?.owner.directory === id)?.owner
}

/**
 * Hands the contents of a directory's log to its owner, and changes nothing.
 * @param directoryId the id that the directory must have, if the caller knows it
 * @throws LogDamageError
 */
export async function readLog(
  location: LogLocation & { readonly owner: LogOwner },
  directoryId?: string,
): Promise<FoundLog> {
  const { directory, disk, owner } = location
  const head = LogHead.read(directory)
  if (head.label && directoryId !== undefined && head.label.directory !== directoryId)
    throw new DataLossError(`${headPath(directory)} ${fromOtherDirectory(head.label)}`)
  const files = filesOf(location)
  const first = files.checkpoints.numbers().at(-1) ?? 0
  const segments: SegmentId[] = []
  let checkpointBytes = 0
  let last: { path: string; recovered: RecoveredLog } | undefined
  for (const start of files.segments.numbers().filter((number) => number >= first)) {
    const path = files.segments.pathOf(start)
    const reached = last?.recovered.position ?? first
    if (start !== reached)
      throw new DataLossError(`records ${reached + 1} to ${start} before ${path} are missing`)
    if (!head.label && readLabel(path).label)
      throw new DataLossError(`${headPath(directory)} has an earlier format than ${path}`)
    const expected = expectedLabel(head.label, start)
    const found = checkLabel(path, expected)
    if (last === undefined && first > 0) {
      const checkpointPath = files.checkpoints.pathOf(first)
      const { start: offset } = checkLabel(checkpointPath, { ...expected, id: found.label?.id })
      const checkpoint = joinPieces(readChecksummed(checkpointPath, offset))
      checkpointBytes = checkpoint.length
      owner.restore(checkpoint)
    }
    segments.push({ start, id: found.label?.id })
    const recovered = await readLogFile(disk, path, owner, { start: found.start, position: start })
    last = { path, recovered }
  }
  if (last === undefined) throw new DataLossError(`${files.segments.pathOf(first)} is missing`)
  if (last.recovered.position < head.position) {
    throw new DataLossError(
      `${last.path} ends after record ${last.recovered.position}, but ${head.position} were written`,
    )
  }
  return { ...last, head, segments, checkpointBytes }
}

/**
 * A crash in the very first start may leave an empty segment without a head. Anything more means that the
 * head was lost.
 */
export async function createFirstLog(
  location: LogLocation & { readonly owner: LogOwner },
  owner: FileOwner,
): Promise<void> {
  const { segments, checkpoints } = filesOf(location)
  const refuse = (): never => {
    throw new DataLossError(`${headPath(location.directory)} is missing`)
  }
  if (checkpoints.numbers().length > 0) refuse()
  for (const number of segments.numbers()) {
    if (number > 0) refuse()
    const path = segments.pathOf(number)
    const { start } = readLabel(path)
    await readLogFile(location.disk, path, { ...location.owner, replay: refuse }, { start })
  }
  await createLog(location, owner, { records: [] })
}
