import { readFileSync } from 'node:fs'
import type { LogPosition } from '@quorate/protocol-api'
import { joinPieces } from '@quorate/state-machines/pieces'
import { isMediaError, readChecksummed } from '../storage/checksummed-file.ts'
import { Disk } from '../storage/disk.ts'
import {
  checkLabel,
  type EntryId,
  type ExpectedLabel,
  type FileLabel,
  mismatchOf,
  readableLabel,
  readLabel,
} from '../storage/file-label.ts'
import { filesOf } from '../storage/log-directory.ts'
import { DataLossError, type Preface } from '../storage/log-format.ts'
import type { DirectoryOwner } from './directory-owner.ts'
import { salvageSegment } from './salvaged-segment.ts'

/** Records that a node wrote one after the other, with none missing between them. */
export interface RecordRun {
  /** What came before the first record: nothing, a checkpoint, or records that are lost. */
  readonly beginning:
    | { readonly kind: 'empty' }
    | { readonly kind: 'checkpoint'; readonly bytes: Uint8Array }
    | { readonly kind: 'lost'; readonly lastEntry: EntryId | undefined }
  readonly records: Uint8Array[]
}

/** All that can be read of a directory's write-ahead log. */
export interface SalvagedRecords {
  /** From the oldest to the newest. */
  readonly runs: readonly RecordRun[]
  /** Whose log it is, according to its segments. */
  readonly preface: Preface | undefined
  /** By path, what is wrong with the files that were read only in part, or not at all. */
  readonly damage: ReadonlyMap<string, string>
}

/** Reads every segment and checkpoint that is the directory's own, and changes nothing. */
export function salvageRecords(directory: string, found: DirectoryOwner): SalvagedRecords {
  const { segments, checkpoints } = filesOf({ disk: new Disk(), directory })
  const runs: RecordRun[] = []
  const damage = new Map<string, string>()
  let preface: Preface | undefined
  /** The number of records at the end of the last run, if it is known. */
  let reached: LogPosition | undefined
  let labelledFrom = found.head?.label?.labelledFrom ?? Number.POSITIVE_INFINITY
  const noting = <Result>(path: string, read: () => Result): Result | undefined => {
    try {
      return read()
    } catch (error) {
      if (error instanceof DataLossError) damage.set(path, error.damage)
      else if (isMediaError(error))
        damage.set(path, `${path} cannot be read: ${(error as Error).message}`)
      else throw error
      return undefined
    }
  }
  const checkpointNumbers = checkpoints.numbers()
  const segmentNumbers = segments.numbers()
  for (const number of [...new Set([...checkpointNumbers, ...segmentNumbers])].sort(
    (a, b) => a - b,
  )) {
    const [checkpointPath, segmentPath] = [checkpoints.pathOf(number), segments.pathOf(number)]
    const expected = {
      directory: found.owner?.directory ?? '',
      number,
      isRequired: number >= labelledFrom,
    }
    // A segment and its checkpoint have the same label, so either file can say what the other one was.
    const label = [segmentPath, checkpointPath]
      .map(readableLabel)
      .find((one) => one && !mismatchOf(one, expected))
    if (label) labelledFrom = Math.min(labelledFrom, number + 1)
    const bytes = checkpointNumbers.includes(number)
      ? noting(checkpointPath, () => readCheckpoint(checkpointPath, { ...expected, id: label?.id }))
      : undefined
    if (bytes) runs.push({ beginning: { kind: 'checkpoint', bytes }, records: [] })
    else if (number === 0) runs.push({ beginning: { kind: 'empty' }, records: [] })
    else if (reached !== number)
      runs.push({ beginning: { kind: 'lost', lastEntry: label?.entry }, records: [] })
    reached = number
    if (!segmentNumbers.includes(number)) continue
    const segment = noting(segmentPath, () => readSegment(segmentPath, expected, label, found))
    const [first = [], ...later] = segment?.runs ?? []
    preface ??= segment?.preface
    for (const record of first) runs.at(-1)?.records.push(record)
    for (const records of later)
      runs.push({ beginning: { kind: 'lost', lastEntry: undefined }, records })
    if (later.length > 0) damage.set(segmentPath, `${segmentPath} has damaged batches`)
    reached = later.length > 0 ? undefined : number + first.length
  }
  return { runs, preface, damage }
}

function readCheckpoint(path: string, expected: ExpectedLabel): Uint8Array {
  return joinPieces(readChecksummed(path, checkLabel(path, expected).start))
}

/** @throws DataLossError if the file is another segment */
function readSegment(
  path: string,
  expected: ExpectedLabel,
  label: FileLabel | undefined,
  { owner }: DirectoryOwner,
) {
  const file = readFileSync(path)
  const start = hasDamagedLabel(path) ? undefined : checkLabel(path, expected).start
  if (start === undefined && expected.isRequired && !label && !hasTraceOf(expected.directory, file))
    throw new DataLossError(
      `${path} has a damaged label, and nothing else shows whose segment it is`,
    )
  const segment = salvageSegment(file, { start, mark: start === 0 ? undefined : label?.id })
  const { preface } = segment
  // In format 2, only the preface says which segment a file is.
  if (preface && (preface.position !== expected.number || preface.node !== (owner ?? preface).node))
    throw new DataLossError(`${path} is a copy of another segment`)
  return segment
}

function hasDamagedLabel(path: string): boolean {
  try {
    readLabel(path)
    return false
  } catch (error) {
    if (error instanceof DataLossError) return true
    throw error
  }
}

/** Whether half of a directory's random id is left in a damaged label, which has the id near its beginning. */
function hasTraceOf(id = '', file: Buffer): boolean {
  const half = id.length >> 1
  return [id.slice(0, half), id.slice(half)].some((part) =>
    file.subarray(0, 4 * id.length).includes(part),
  )
}
