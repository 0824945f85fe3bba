import { DecodeError, type LogPosition, type NodeId } from '@quorate/protocol-api'
import type { DiskFile } from './disk.ts'
import {
  DataLossError,
  decodeBatch,
  decodeHead,
  decodePreface,
  type Frame,
  type FrameHead,
  firstFrame,
  frameHeadBytes,
  isIntact,
  isMagic,
  LogDamageError,
} from './log-format.ts'

/** The node that the log must belong to, and the functions that take its contents. */
export interface LogOwner {
  readonly protocol: string
  readonly node: NodeId
  /** Called first, if the log begins with a checkpoint: with the encoded durable fields. */
  restore(checkpoint: Uint8Array): void
  /** Called then with each record, in order. The bytes are never changed afterwards. */
  replay(record: Uint8Array): void
}

/** The state of a log after its contents were read. */
export interface RecoveredLog {
  readonly mark: number
  /** The offset of the first batch, after the preface and its checkpoint. */
  readonly beginning: number
  /** The number of the last intact frame, and where it starts and ends. */
  readonly number: number
  readonly start: number
  readonly end: number
  /** The number of records in the log, including those that the checkpoint covers. */
  readonly position: LogPosition
  /** The length of a torn write after `end`, usually 0. Its records were never reported as durable. */
  readonly torn: number
}

/** The part of a file that holds the log. */
export interface LogRange {
  /** Where the file's label ends. */
  readonly start?: number
  /** Where to stop in a file that is still being appended to. */
  readonly end?: number | undefined
  /** The number of records that must come before those of the file. */
  readonly position?: LogPosition
}

/** Bytes read from the file at once; a longer frame is read in one piece. */
const chunkBytes = 1 << 20
/**
 * After a damaged batch, a mark only counts as the start of a later batch if its number is at most this
 * much higher.
 */
const maxLaterBatches = 1 << 16

/**
 * Crash recovery: replays a WAL file from its beginning into the owner.
 * @throws LogDamageError if the log is not the owner's, or damaged anywhere but in its last write
 */
export async function recoverLog(
  file: DiskFile,
  path: string,
  owner: LogOwner,
  range: LogRange = {},
): Promise<RecoveredLog> {
  const { start: offset = 0, end: maxBytes = Number.POSITIVE_INFINITY } = range
  const frames = new FrameReader(file, Math.min(maxBytes, await file.size()))
  if (!isMagic(await file.read(offset, firstFrame))) {
    throw new DataLossError(`${path} is not a log of this version (it must begin with QUORATE 1)`)
  }
  let start = offset + firstFrame
  const preface = readPreface(path, start, await frames.at(start), owner)
  if (preface.position !== (range.position ?? preface.position))
    throw new DataLossError(
      `${path} is a copy of another file, whose number was ${preface.position}`,
    )
  if (preface.checkpoint !== undefined) owner.restore(preface.checkpoint)

  let { position } = preface
  let number = 0
  const beginning = frames.end
  let end = beginning
  for (;;) {
    const frame = await frames.at(end)
    if (frame?.mark !== preface.mark || frame.number !== number + 1 || !isIntact(frame)) break
    const records = decodeBatch(frame.payload)
    if (records === undefined) throw damage(path, end, number + 1, 'its lengths do not add up')
    for (const record of records) owner.replay(record)
    position += records.length
    number += 1
    start = end
    end = frames.end
  }
  const later = await findLaterHead(frames, preface.mark, end, number + 1)
  if (later !== undefined) {
    throw damage(path, end, number + 1, `yet batch ${later.number} follows at byte ${later.start}`)
  }
  return { mark: preface.mark, beginning, number, start, end, position, torn: frames.size - end }
}

function readPreface(path: string, start: number, frame: Frame | undefined, owner: LogOwner) {
  if (frame === undefined || frame.number !== 0 || !isIntact(frame)) {
    throw damage(path, start, 0, 'which says whose log this is')
  }
  try {
    const preface = decodePreface(frame.payload)
    if (preface.mark !== frame.mark) throw new DecodeError('the mark is not that of the frame')
    if (preface.protocol !== owner.protocol || preface.node !== owner.node) {
      throw new LogDamageError(
        `${path} belongs to node ${preface.node} of ${preface.protocol}, not to node ${owner.node} of ${owner.protocol}: give each node a data directory of its own`,
      )
    }
    return preface
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw damage(path, start, 0, error.message)
  }
}

function damage(path: string, byte: number, number: number, why: string): LogDamageError {
  return new DataLossError(`${path} is damaged at byte ${byte} (batch ${number}), ${why}`)
}

/**
 * Looks for a batch after the damaged one, which starts at `from`. The length of the damaged batch
 * cannot be trusted, so only the mark shows where a later one may start.
 */
async function findLaterHead(
  frames: FrameReader,
  mark: number,
  from: number,
  damaged: number,
): Promise<{ number: number; start: number } | undefined> {
  const pattern = Buffer.alloc(4)
  pattern.writeUInt32LE(mark)
  let start = from + 1
  while (start < frames.size) {
    const chunk = Buffer.from(await frames.bytes(start, chunkBytes))
    const found = chunk.indexOf(pattern)
    if (found === -1) {
      // The mark may straddle the end of the chunk.
      start += Math.max(1, chunk.length - 3)
      continue
    }
    start += found
    const head = await frames.headAt(start)
    if (head && head.number > damaged && head.number <= damaged + maxLaterBatches) {
      return { number: head.number, start }
    }
    start += 1
  }
  return undefined
}

/** Reads frames at given offsets, a chunk of the file at a time. */
class FrameReader {
  readonly #file: DiskFile
  readonly size: number
  #chunk: Uint8Array = new Uint8Array(0)
  #chunkStart = 0
  /** The end of the frame that was read last. */
  end = 0

  constructor(file: DiskFile, size: number) {
    this.#file = file
    this.size = size
  }

  /** Up to `length` bytes, as a view of a chunk that is never reused. */
  async bytes(start: number, length: number): Promise<Uint8Array> {
    const wanted = Math.max(0, Math.min(length, this.size - start))
    const within = start - this.#chunkStart
    if (within < 0 || within + wanted > this.#chunk.length) {
      this.#chunk = await this.#file.read(
        start,
        Math.min(Math.max(wanted, chunkBytes), this.size - start),
      )
      this.#chunkStart = start
      return this.#chunk.subarray(0, wanted)
    }
    return this.#chunk.subarray(within, within + wanted)
  }

  async headAt(start: number): Promise<FrameHead | undefined> {
    const bytes = await this.bytes(start, frameHeadBytes)
    return bytes.length < frameHeadBytes ? undefined : decodeHead(bytes)
  }

  /** The frame that starts here; undefined if the file ends before the frame does. */
  async at(start: number): Promise<Frame | undefined> {
    const head = await this.headAt(start)
    if (head === undefined || head.length > this.size - start - frameHeadBytes) return undefined
    const payload = await this.bytes(start + frameHeadBytes, head.length)
    this.end = start + frameHeadBytes + head.length
    return { ...head, payload }
  }
}
