import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { Reader } from '@quorate/protocol-api/contract/schema/reader'

export function joinPieces(pieces: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0))
  let offset = 0
  for (const piece of pieces) {
    whole.set(piece, offset)
    offset += piece.length
  }
  return whole
}

/** Runs an incremental computation to completion without yielding. */
export function withoutPauses<T>(work: Generator<void, T>): T {
  for (;;) {
    const step = work.next()
    if (step.done) return step.value
  }
}

/** The most bytes of an encoded length. */
const lengthBytes = 8

/** Reads from a sequence of chunks, wherever their boundaries are. It fetches each chunk lazily. */
export class PieceReader {
  private readonly pieces: Iterator<Uint8Array>
  private reader = new Reader(new Uint8Array())
  /** The rest of a piece whose beginning is in `reader`. */
  private remainder: Uint8Array | undefined = undefined

  constructor(pieces: Iterable<Uint8Array>) {
    this.pieces = pieces[Symbol.iterator]()
  }

  get isAtEnd(): boolean {
    return this.having(1).left === 0
  }

  /** @throws DecodeError */
  byte(): number {
    return this.having(1).byte()
  }

  /**
   * Reads length-prefixed bytes.
   * @throws DecodeError
   */
  bytes(): Uint8Array {
    const length = this.having(lengthBytes).natural()
    if (this.having(length).left < length) throw new DecodeError('the pieces end too early')
    return this.reader.raw(length)
  }

  /** All that was not read yet. */
  *rest(): Generator<Uint8Array, void> {
    while (!this.isAtEnd) yield this.reader.raw(this.reader.left)
  }

  private nextPiece(): Uint8Array | undefined {
    const next = this.pieces.next()
    return next.done ? undefined : next.value
  }

  /** A reader with at least `wanted` bytes left, if that many remain. */
  private having(wanted: number): Reader {
    let { left } = this.reader
    if (left >= wanted) return this.reader
    const parts = left > 0 ? [this.reader.raw(left)] : []
    while (left < wanted) {
      const piece: Uint8Array | undefined = this.remainder ?? this.nextPiece()
      if (piece === undefined) break
      // Parts must be copied to join them, so no more than is wanted goes there.
      const taken = left === 0 ? piece.length : Math.min(piece.length, wanted - left)
      this.remainder = taken < piece.length ? piece.subarray(taken) : undefined
      parts.push(piece.subarray(0, taken))
      left += taken
    }
    this.reader = new Reader(parts.length === 1 ? (parts[0] as Uint8Array) : joinPieces(parts))
    return this.reader
  }
}
