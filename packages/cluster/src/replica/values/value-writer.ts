import { copyingBytes, type Steps } from './steps.ts'

/** From this length on, a native call is cheaper than a loop over the characters. */
export const minNativeTextLength = 24

/** A buffer does not grow beyond this size, since growing copies it in one step. Another buffer follows it. */
const chunkBytes = 1 << 20
/** The bits of a NaN depend on the processor, and on whether the NaN has been in a snapshot. */
const canonicalNaN = Uint8Array.of(0, 0, 0, 0, 0, 0, 0xf8, 0x7f)

/**
 * Writes what core's `Writer` does, but into Node.js's pool of buffers and with its UTF-8 encoder. Every outcome of a
 * command needs a writer, and a buffer of its own would cost more than the encoding.
 */
export class ValueWriter {
  #buffer = Buffer.allocUnsafe(256)
  /** The length of the buffer, which is slow to read from the buffer itself. */
  #capacity = 256
  #position = 0
  /** The full buffers before the current one. */
  #chunks: Uint8Array[] | undefined

  get length(): number {
    return this.#chunks?.reduce((sum, { length }) => sum + length, this.#position) ?? this.#position
  }

  /** All bytes, without a copy; undefined if they fill several buffers and need `joining`. */
  get written(): Uint8Array | undefined {
    return this.#chunks ? undefined : this.#current
  }

  get #current(): Uint8Array {
    return new Uint8Array(this.#buffer.buffer, this.#buffer.byteOffset, this.#position)
  }

  *joining(): Steps<Uint8Array> {
    if (!this.#chunks) return this.#current
    const joined = new Uint8Array(this.length)
    let offset = 0
    for (const chunk of [...this.#chunks, this.#current]) {
      yield
      yield* copyingBytes(chunk, joined, offset)
      offset += chunk.length
    }
    return joined
  }

  byte(value: number): void {
    this.#reserve(1)
    this.#buffer[this.#position++] = value
  }

  /** A varint (LEB128). */
  natural(value: number): void {
    this.#reserve(8)
    const buffer = this.#buffer
    let position = this.#position
    let rest = value
    // The low bits of a safe integer survive its conversion to 32 bits.
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) buffer[position++] = rest | 0x80
    buffer[position] = rest
    this.#position = position + 1
  }

  float(value: number): void {
    if (Number.isNaN(value)) return this.raw(canonicalNaN)
    this.#reserve(8)
    this.#position = this.#buffer.writeDoubleLE(value, this.#position)
  }

  /** With their length. */
  bytes(value: Uint8Array): void {
    this.natural(value.length)
    this.raw(value)
  }

  raw(value: Uint8Array): void {
    this.#reserve(value.length)
    this.#buffer.set(value, this.#position)
    this.#position += value.length
  }

  /** UTF-8 with its length. The text must have no lone surrogate. */
  text(value: string): void {
    const length = Buffer.byteLength(value)
    this.natural(length)
    this.#reserve(length)
    this.#position += this.#buffer.write(value, this.#position, length)
  }

  /**
   * A tag, and then what `text` writes.
   * @returns false, having written nothing, if the text is long or not ASCII
   */
  shortAscii(tag: number, value: string): boolean {
    const count = value.length
    if (count >= minNativeTextLength) return false
    this.#reserve(2 + count)
    const buffer = this.#buffer
    const start = this.#position + 2
    for (let i = 0; i < count; i += 1) {
      const unit = value.charCodeAt(i)
      if (unit >= 0x80) return false
      buffer[start + i] = unit
    }
    buffer[start - 2] = tag
    buffer[start - 1] = count
    this.#position = start + count
    return true
  }

  #reserve(count: number): void {
    if (this.#position + count > this.#capacity) this.#grow(count)
  }

  #grow(count: number): void {
    const size = Math.max(2 * this.#buffer.length, this.#position + count)
    if (size > chunkBytes) {
      this.#chunks ??= []
      this.#chunks.push(this.#current)
      this.#buffer = Buffer.allocUnsafe(Math.max(chunkBytes, count))
      this.#capacity = this.#buffer.length
      this.#position = 0
      return
    }
    const larger = Buffer.allocUnsafe(size)
    this.#buffer.copy(larger, 0, 0, this.#position)
    this.#buffer = larger
    this.#capacity = size
  }
}
