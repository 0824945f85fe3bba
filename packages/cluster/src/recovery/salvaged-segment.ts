import { maxLabelBytes } from '../storage/file-label.ts'
import {
  decodeBatch,
  decodeHead,
  decodePreface,
  type Frame,
  firstFrame,
  frameHeadBytes,
  isIntact,
  magic,
  type Preface,
} from '../storage/log-format.ts'

/** The intact batches of a segment. */
export interface SalvagedSegment {
  /** Undefined if the first frame is damaged. */
  readonly preface: Preface | undefined
  /** The records of batches that follow each other. The first run begins with the first batch, and may be empty. */
  readonly runs: Uint8Array[][]
}

/**
 * Reads every intact frame of a segment, also after damage. The length of a damaged frame cannot be trusted, so the
 * next frame is found by its mark, which no client can know and put into a value.
 * @param file the bytes of the segment
 * @param start where its label ends, if that is known
 * @param mark the mark of its frames, if a label says it
 */
export function salvageSegment(
  file: Buffer,
  { start, mark }: { readonly start: number | undefined; readonly mark: number | undefined },
): SalvagedSegment {
  let offset = (start ?? magicIn(file)) + firstFrame
  const marks = mark === undefined ? marksAt(file, offset) : [mark]
  let preface: Preface | undefined
  const runs: Uint8Array[][] = [[]]
  for (let last = -1; offset < file.length; ) {
    const frame = frameAt(file, offset)
    // The checksum leaves out the mark, so the batch after an intact frame counts even if its mark is damaged.
    const isOwn = frame && (marks.includes(frame.mark) || (last >= 0 && frame.number === last + 1))
    if (!isOwn || frame.number <= last) {
      offset = nextMark(file, offset + 1, marks)
      continue
    }
    if (frame.number > Math.max(last, 0) + 1) runs.push([])
    if (frame.number === 0) preface = decodePreface(frame.payload)
    else for (const record of decodeBatch(frame.payload) ?? []) runs.at(-1)?.push(record)
    last = frame.number
    offset += frameHeadBytes + frame.length
  }
  return { preface, runs }
}

/** Where the log begins after a damaged label. */
function magicIn(file: Buffer): number {
  return Math.max(0, file.subarray(0, maxLabelBytes).indexOf(magic))
}

/** The marks of the preface and of the first batch. One damaged byte spares at least one of the two. */
function marksAt(file: Buffer, offset: number): number[] {
  const headAt = (start: number) =>
    start + frameHeadBytes <= file.length ? decodeHead(file.subarray(start)) : undefined
  const preface = headAt(offset)
  const next = preface && offset + frameHeadBytes + preface.length
  const batch = next === undefined ? undefined : frameAt(file, next)
  return [preface?.mark, batch?.mark].flatMap((mark) => mark || [])
}

/** The intact frame that starts here, if one does. */
function frameAt(file: Buffer, start: number): Frame | undefined {
  if (start + frameHeadBytes > file.length) return undefined
  const head = decodeHead(file.subarray(start))
  const payloadStart = start + frameHeadBytes
  if (payloadStart + head.length > file.length) return undefined
  const frame = { ...head, payload: file.subarray(payloadStart, payloadStart + head.length) }
  return isIntact(frame) ? frame : undefined
}

/** The offset of the next of these marks, or the length of the file. */
function nextMark(file: Buffer, from: number, marks: readonly number[]): number {
  return marks.reduce((nearest, mark) => {
    const pattern = Buffer.alloc(4)
    pattern.writeUInt32LE(mark)
    const found = file.indexOf(pattern, from)
    return found === -1 ? nearest : Math.min(nearest, found)
  }, file.length)
}
