import { digestBytes } from '@quorate/primitives/sha256'
import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { type Identifier, identifierAt } from './identifier.ts'

/** No length or count in the P2P protocol may be larger (MAX_SIZE in Bitcoin Core). */
const maxCount = 0x0200_0000

/**
 * Reads Bitcoin's serialization: little-endian integers and CompactSize counts. Input is untrusted: a
 * count must fit the remaining bytes before anything is allocated, and every error is a `DecodeError`.
 * Scripts and witnesses are views of the input, which must not change.
 */
export class WireReader {
  readonly bytes: Uint8Array
  offset: number

  constructor(bytes: Uint8Array, offset = 0) {
    this.bytes = bytes
    this.offset = offset
  }

  get left(): number {
    return this.bytes.length - this.offset
  }

  uint8(): number {
    return this.bytes[this.#advance(1)] as number
  }

  uint16(): number {
    const at = this.#advance(2)
    return (this.bytes[at] as number) | ((this.bytes[at + 1] as number) << 8)
  }

  int32(): number {
    return int32At(this.bytes, this.#advance(4))
  }

  uint32(): number {
    return this.int32() >>> 0
  }

  /** A signed 64-bit integer. Values beyond 2^53 are rejected, because no valid amount is that large. */
  int64(): number {
    const low = this.uint32()
    const value = this.int32() * 0x1_0000_0000 + low
    if (!Number.isSafeInteger(value)) throw new DecodeError('a value beyond 2^53')
    return value
  }

  /** Reads a CompactSize count, and rejects a non-canonical encoding. */
  count(minimumBytesEach: number): number {
    const count = this.compactSize()
    if (count > maxCount) throw new DecodeError(`a count of ${count}, above ${maxCount}`)
    if (count * minimumBytesEach > this.left) {
      throw new DecodeError(`a count of ${count} in the ${this.left} bytes that are left`)
    }
    return count
  }

  /** Reads length-prefixed bytes. */
  counted(): Uint8Array {
    return this.raw(this.count(1))
  }

  raw(length: number): Uint8Array {
    const at = this.#advance(length)
    return this.bytes.subarray(at, at + length)
  }

  identifier(): Identifier {
    return identifierAt(this.bytes, this.#advance(digestBytes))
  }

  /** @throws DecodeError unless everything was read */
  finish(what: string): void {
    if (this.left > 0) throw new DecodeError(`${this.left} bytes after the end of a ${what}`)
  }

  /** A natural number of variable width (CompactSize), which bounds nothing by itself. */
  compactSize(): number {
    const first = this.uint8()
    if (first < 0xfd) return first
    const [value, min] =
      first === 0xfd
        ? [this.uint16(), 0xfd]
        : first === 0xfe
          ? [this.uint32(), 0x1_0000]
          : [this.uint32() + this.uint32() * 0x1_0000_0000, 0x1_0000_0000]
    if (value < min) throw new DecodeError(`a count of ${value} with padding`)
    return value
  }

  /** Where the next `length` bytes begin. */
  #advance(length: number): number {
    const at = this.offset
    if (length > this.left) throw new DecodeError('the bytes end too early')
    this.offset = at + length
    return at
  }
}

/** The little-endian signed number of the four bytes at `offset`. */
export function int32At(bytes: Uint8Array, offset: number): number {
  return (
    (bytes[offset] as number) |
    ((bytes[offset + 1] as number) << 8) |
    ((bytes[offset + 2] as number) << 16) |
    ((bytes[offset + 3] as number) << 24)
  )
}

/** The little-endian natural number of the four bytes at `offset`. */
export function uint32At(bytes: Uint8Array, offset: number): number {
  return int32At(bytes, offset) >>> 0
}
