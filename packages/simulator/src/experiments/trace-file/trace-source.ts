import { readUtf8 } from '@quorate/primitives/utf8'
import { Reader } from '@quorate/protocol-api'

/** The source of a trace file's bytes: memory, or a file that is read on demand. */
export interface TraceSource {
  /** In bytes. */
  readonly length: number
  /** Reads `length` bytes at an offset. They must all exist, and the next call may overwrite them. */
  read(from: number, length: number): Uint8Array
}

export function sourceOf(bytes: Uint8Array): TraceSource {
  return { length: bytes.length, read: (from, length) => bytes.subarray(from, from + length) }
}

/** Thrown if the source is truncated. */
export class TruncatedError extends Error {
  override readonly name = 'CutOff'
}

const maxNaturalBytes = 8

/** Reads fields one after the other. */
export class Fields {
  readonly #source: TraceSource
  /** The offset of the next field. */
  at: number

  constructor(source: TraceSource, at: number) {
    this.#source = source
    this.at = at
  }

  /** @throws TruncatedError if too few bytes remain */
  raw(length: number): Uint8Array {
    if (this.at + length > this.#source.length) throw new TruncatedError('it ends too early')
    const bytes = this.#source.read(this.at, length)
    this.at += length
    return bytes
  }

  natural(): number {
    const left = this.#source.length - this.at
    // A complete file never ends with a number: the last one is followed by more bytes than a number can
    // have.
    if (left < maxNaturalBytes) throw new TruncatedError('it ends too early')
    const reader = new Reader(this.#source.read(this.at, maxNaturalBytes))
    const value = reader.natural()
    this.at += maxNaturalBytes - reader.left
    return value
  }

  text(): string {
    const length = this.natural()
    return readUtf8(this.raw(length), 0, length)
  }
}
