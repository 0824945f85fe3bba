/** The bytes are not valid frames. */
class FrameError extends Error {
  override readonly name = 'FrameError'
}

/** A frame is a 4-byte big-endian length, followed by that many bytes. */
export const lengthBytes = 4

/**
 * Splits a stream of bytes into frames. It checks the length before it allocates anything, and an
 * incomplete frame takes at most twice the memory of the bytes that have arrived.
 *
 * A frame is delivered as a view of its chunk, or as a buffer of its own if it came in several chunks.
 * Chunks must not be reused, since the receiver may keep views of a frame.
 */
export class FrameDecoder {
  /** The longest frame allowed, in bytes; it may be changed between frames. */
  maxBytes: number
  #stopped = false
  /** A frame that comes in several chunks. Its first `#filled` bytes have arrived, including the length. */
  #partial: Buffer = Buffer.alloc(0)
  #filled = 0

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /** Delivers no further frame, not even from the current chunk. */
  stop(): void {
    this.#stopped = true
    this.#partial = Buffer.alloc(0)
  }

  /** @throws FrameError if a length is 0 or above the limit */
  feed(chunk: Uint8Array, deliver: (frame: Uint8Array) => void): void {
    let rest = chunk
    while (rest.length > 0 && !this.#stopped) {
      if (this.#filled > 0) {
        rest = this.#fill(rest, lengthBytes)
        if (this.#filled < lengthBytes) return
        const end = lengthBytes + this.#lengthOf(this.#partial)
        rest = this.#fill(rest, end)
        if (this.#filled < end) return
        const frame = this.#partial.subarray(lengthBytes, end)
        this.#partial = Buffer.alloc(0)
        this.#filled = 0
        deliver(frame)
        continue
      }
      const end = rest.length < lengthBytes ? undefined : lengthBytes + this.#lengthOf(rest)
      if (end === undefined || end > rest.length) {
        this.#fill(rest, rest.length)
        return
      }
      const frame = rest.subarray(lengthBytes, end)
      if (end === rest.length) return deliver(frame)
      rest = rest.subarray(end)
      deliver(frame)
    }
  }

  /** Moves bytes from the chunk until `end` bytes of the frame are there; returns the rest of the chunk. */
  #fill(chunk: Uint8Array, end: number): Uint8Array {
    const taken = Math.max(0, Math.min(end - this.#filled, chunk.length))
    const filled = this.#filled + taken
    if (filled > this.#partial.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(filled, Math.min(end, 2 * filled)))
      this.#partial.copy(larger, 0, 0, this.#filled)
      this.#partial = larger
    }
    this.#partial.set(chunk.subarray(0, taken), this.#filled)
    this.#filled = filled
    return chunk.subarray(taken)
  }

  #lengthOf(head: Uint8Array): number {
    let length = 0
    for (let i = 0; i < lengthBytes; i += 1) length = 256 * length + (head[i] as number)
    if (length === 0 || length > this.maxBytes) {
      throw new FrameError(`a frame of ${length} bytes: it must have 1 to ${this.maxBytes}`)
    }
    return length
  }
}
