import { crc32 } from 'node:zlib'
import {
  bytes,
  decode,
  encode,
  type Infer,
  natural,
  nodeId,
  option,
  struct,
  text,
} from '@quorate/protocol-api'

/**
 * The file format of the write-ahead log (WAL). All 32-bit integers are little-endian.
 *
 *     file     8 bytes `QUORATE` and the version of this format, then frames numbered 0, 1, 2 ...
 *     frame    mark | number | length | checksum | `length` bytes
 *     frame 0  the preface: whose log this is, and the checkpoint that it begins with
 *     frame k  the kth batch: records that were written and synced together, each `length | bytes`
 *
 * A batch is written, synced and protected by a checksum as a whole, and batch k + 1 is not written before
 * batch k is synced. So a torn write can only be in the last frame. If an intact frame follows a damaged
 * one, then durable data was damaged later (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based
 * Storage", FAST 2018, make the same distinction).
 *
 * The mark is chosen at random for each file, so that no client can write a value that looks like a frame.
 * The checksum is zlib's CRC-32 over the frame without the mark and the checksum itself. It runs in native
 * code: for batches of a kilobyte and more it takes a half to a third of the time of a CRC-32C written in
 * JavaScript.
 */

export const magic = Buffer.from('QUORATE\x01', 'latin1')
const headBytes = 16
/** The offset of the first frame in a file. */
export const firstFrame = magic.length

export const Preface = struct({
  protocol: text,
  node: nodeId,
  mark: natural,
  /** How many records the checkpoint covers. They are not in this file. */
  position: natural,
  /** The encoded durable fields; undefined if the log begins with the node's first record. */
  checkpoint: option(bytes),
})
export type Preface = Infer<typeof Preface>

/** The log cannot be used as it is. The message says in one line what is wrong, where, and what to do. */
export class LogDamageError extends Error {
  override readonly name = 'LogDamageError'
}

/** The disk has lost something that was durable. */
export class DataLossError extends LogDamageError {
  /** What is wrong with which file, without the remedy. */
  readonly damage: string

  constructor(damage: string) {
    super(`${damage}: data that was durable is lost; restore the directory from a backup`)
    this.damage = damage
  }
}

export interface FrameHead {
  readonly mark: number
  readonly number: number
  readonly length: number
  readonly checksum: number
}

export interface Frame extends FrameHead {
  readonly payload: Uint8Array
}

/** The content of a new file, which has no batch yet. */
export function encodeBeginning(preface: Preface): Uint8Array {
  const payload = encode(Preface, preface)
  const file = Buffer.allocUnsafe(magic.length + headBytes + payload.length)
  magic.copy(file)
  file.set(payload, magic.length + headBytes)
  sealFrame(file, magic.length, preface.mark, 0, payload.length)
  return file
}

/** A frame with these records. `recordBytes` is the sum of their lengths. */
export function encodeBatch(
  mark: number,
  number: number,
  records: readonly Uint8Array[],
  recordBytes: number,
): Uint8Array {
  const length = recordBytes + 4 * records.length
  const frame = Buffer.allocUnsafe(headBytes + length)
  let offset = headBytes
  for (const record of records) {
    frame.writeUInt32LE(record.length, offset)
    frame.set(record, offset + 4)
    offset += 4 + record.length
  }
  sealFrame(frame, 0, mark, number, length)
  return frame
}

function sealFrame(
  target: Buffer,
  start: number,
  mark: number,
  number: number,
  length: number,
): void {
  target.writeUInt32LE(mark, start)
  target.writeUInt32LE(number, start + 4)
  target.writeUInt32LE(length, start + 8)
  const payload = target.subarray(start + headBytes, start + headBytes + length)
  target.writeUInt32LE(frameChecksum(number, payload), start + 12)
}

const numberAndLength = Buffer.alloc(8)

function frameChecksum(number: number, payload: Uint8Array): number {
  numberAndLength.writeUInt32LE(number, 0)
  numberAndLength.writeUInt32LE(payload.length, 4)
  return crc32(payload, crc32(numberAndLength))
}

export function isIntact(frame: Frame): boolean {
  return (
    frame.payload.length === frame.length &&
    frame.checksum === frameChecksum(frame.number, frame.payload)
  )
}

export function isMagic(bytes: Uint8Array): boolean {
  return magic.equals(bytes)
}

export function decodeHead(bytes: Uint8Array): FrameHead {
  const view = new DataView(bytes.buffer, bytes.byteOffset, headBytes)
  return {
    mark: view.getUint32(0, true),
    number: view.getUint32(4, true),
    length: view.getUint32(8, true),
    checksum: view.getUint32(12, true),
  }
}

export { headBytes as frameHeadBytes }

/** @throws DecodeError */
export function decodePreface(payload: Uint8Array): Preface {
  return decode(Preface, payload)
}

/** The records of an intact batch, as views of it; undefined if its lengths do not add up. */
export function decodeBatch(payload: Uint8Array): Uint8Array[] | undefined {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length)
  const records: Uint8Array[] = []
  let offset = 0
  while (offset < payload.length) {
    if (payload.length - offset < 4) return undefined
    const length = view.getUint32(offset, true)
    if (payload.length - offset - 4 < length) return undefined
    records.push(payload.subarray(offset + 4, offset + 4 + length))
    offset += 4 + length
  }
  return records
}
