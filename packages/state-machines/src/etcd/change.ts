import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import type { Reader } from '@quorate/protocol-api/contract/schema/reader'
import type { Writer } from '@quorate/protocol-api/contract/schema/writer'
import type { KeyValue } from './key-value-fields.ts'
import {
  byteString,
  bytesOf,
  compareBytes,
  writeByteString,
  writePart,
  writeVarint64,
} from './protobuf.ts'

/** The serial number of no change. */
export const noChange = -1

/** Writes the record of a change. It is the same in memory and in a snapshot. */
export function writeChange(writer: Writer, change: KeyValue): void {
  writer.latin1(change.key)
  writer.natural(change.createRevision)
  writer.natural(change.modRevision)
  writer.natural(change.version)
  writeByteString(writer, change.value)
  writer.latin1(change.lease === 0n ? '' : change.lease.toString())
}

/** Writes the record of a deletion, whose key is a part of an array. */
export function writeTombstone(
  writer: Writer,
  keys: Uint8Array,
  start: number,
  end: number,
  revision: number,
): void {
  writePart(writer, keys, start, end)
  writer.byte(0)
  writer.natural(revision)
  writer.byte(0)
  writer.byte(0)
  writer.byte(0)
}

/** The last bytes of every record with this lease, and of no other record: a length is never a digit. */
export function leaseSuffix(lease: bigint): Uint8Array {
  const digits = lease === 0n ? '' : lease.toString()
  return bytesOf(String.fromCharCode(digits.length) + digits)
}

/** The length of a value, without decoding it. */
export function valueBytesOf(pair: Pick<KeyValue, 'value'>): number {
  return pair instanceof Change ? pair.valueBytes : pair.value.length
}

/** One version of a key, decoded from its record. `version` is 0 for a deletion (a tombstone). */
export class Change implements KeyValue {
  readonly key: string
  readonly createRevision: number
  readonly modRevision: number
  readonly version: number
  readonly lease: bigint
  /** The serial number of the change of the same key before this one. */
  readonly before: number
  private readonly bytes: Uint8Array
  private readonly valueStart: number
  private readonly valueEnd: number
  private decoded: string | undefined = undefined

  /**
   * @param key where it is known, so that it need not be decoded
   * @throws DecodeError
   */
  constructor(reader: Reader, before: number, key?: string) {
    this.bytes = reader.buffer
    const keyStart = skipBytes(reader)
    this.key = key ?? byteString(this.bytes, keyStart, reader.position)
    this.createRevision = reader.natural()
    this.modRevision = reader.natural()
    this.version = reader.natural()
    this.valueStart = skipBytes(reader)
    this.valueEnd = reader.position
    this.lease = readLease(reader)
    this.before = before
  }

  /** As `compareBytes`, without decoding the value. */
  compareValue(other: string): number {
    return compareBytes(this.bytes, this.valueStart, this.valueEnd, other)
  }

  get valueBytes(): number {
    return this.valueEnd - this.valueStart
  }

  /** Writes the fields of the message `keyValue`. The value is copied from the record, and never decoded. */
  writeFields(writer: Writer): void {
    if (this.key !== '') {
      writer.byte(1 * 8 + 2)
      writeByteString(writer, this.key)
    }
    writeNumber(writer, 2, this.createRevision)
    writeNumber(writer, 3, this.modRevision)
    writeNumber(writer, 4, this.version)
    if (this.valueBytes > 0) {
      writer.byte(5 * 8 + 2)
      writePart(writer, this.bytes, this.valueStart, this.valueEnd)
    }
    if (this.lease === 0n) return
    writer.byte(6 * 8)
    writeVarint64(writer, this.lease)
  }

  /** Decoded lazily, since most callers never need it. */
  get value(): string {
    this.decoded ??= byteString(this.bytes, this.valueStart, this.valueEnd)
    return this.decoded
  }
}

function writeNumber(writer: Writer, field: number, value: number): void {
  if (value === 0) return
  writer.byte(field * 8)
  writer.natural(value)
}

/** Skips a length-prefixed field, and returns the offset of its content. */
function skipBytes(reader: Reader): number {
  const length = reader.count(1)
  reader.position += length
  return reader.position - length
}

function readLease(reader: Reader): bigint {
  const start = skipBytes(reader)
  if (start === reader.position) return 0n
  const digits = byteString(reader.buffer, start, reader.position)
  if (!/^-?\d{1,20}$/.test(digits)) throw new DecodeError('a lease id is not a number')
  return BigInt(digits)
}
