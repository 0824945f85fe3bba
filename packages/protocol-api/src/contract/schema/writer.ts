import { utf8Length, writeUtf8 } from '@quorate/primitives/utf8'

/** Writes bytes into a growing buffer. */
export class Writer {
  buffer: Uint8Array = new Uint8Array(256)
  length = 0

  /** Empties the writer; its buffer is reused. */
  reset(): void {
    this.length = 0
  }

  /** A copy of the written bytes. */
  finish(): Uint8Array {
    return this.buffer.slice(0, this.length)
  }

  byte(value: number): void {
    if (this.length === this.buffer.length) this.#grow(1)
    this.buffer[this.length] = value
    this.length += 1
  }

  /** Writes a natural number up to 2^53 - 1 as a varint (LEB128). */
  natural(value: number): void {
    if ((value & 0x7f) === value) return this.byte(value)
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new RangeError(`cannot encode ${value}: not a natural number up to 2^53 - 1`)
    }
    let rest = value
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.byte((rest % 0x80) | 0x80)
    this.byte(rest)
  }

  /** Writes length-prefixed bytes. */
  bytes(value: Uint8Array): void {
    this.natural(value.length)
    this.raw(value)
  }

  /** Writes bytes without a length. */
  raw(value: Uint8Array): void {
    if (this.length + value.length > this.buffer.length) this.#grow(value.length)
    this.buffer.set(value, this.length)
    this.length += value.length
  }

  /** Writes length-prefixed UTF-8. */
  text(value: string): void {
    const length = textLength(value)
    this.natural(length)
    if (this.length + length > this.buffer.length) this.#grow(length)
    writeUtf8(value, this.buffer, this.length)
    this.length += length
  }

  /** Writes a length, and one byte per character. */
  latin1(value: string): void {
    const count = value.length
    this.natural(count)
    if (this.length + count > this.buffer.length) this.#grow(count)
    const { buffer, length } = this
    for (let i = 0; i < count; i += 1) buffer[length + i] = value.charCodeAt(i)
    this.length += count
  }

  #grow(needed: number): void {
    const larger = new Uint8Array(Math.max(this.buffer.length * 2, this.length + needed))
    larger.set(this.buffer.subarray(0, this.length))
    this.buffer = larger
  }
}

/**
 * The UTF-8 length of a string, without its length prefix.
 * @throws RangeError for a lone surrogate, which has no encoding
 */
export function textLength(text: string): number {
  try {
    return utf8Length(text)
  } catch (error) {
    throw new RangeError(`cannot encode a text: ${(error as Error).message}`)
  }
}

/** Returns the number of bytes that `Writer.natural` writes for this value. */
export function naturalSize(value: number): number {
  // One branch for most values: V8 compiles every caller again when a growing index reaches a new one.
  return value < 0x1000_0000 ? ((38 - Math.clz32(value | 1)) / 7) | 0 : largeNaturalSize(value)
}

function largeNaturalSize(value: number): number {
  if (value < 0x8_0000_0000) return 5
  if (value < 0x400_0000_0000) return 6
  return value < 0x2_0000_0000_0000 ? 7 : 8
}
