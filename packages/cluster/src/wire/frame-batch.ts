import type { Socket } from 'node:net'
import { type Type, Writer } from '@quorate/protocol-api'
import { lengthBytes } from '../network/frame-decoder.ts'

/** A buffer that has grown beyond this is not kept for the next batch. */
const keptBytes = 1 << 17

/** Collects the frames of one turn of the event loop, and writes them to a socket at once. */
export class FrameBatch<Frame> {
  readonly #socket: Socket
  readonly #type: Type<Frame>
  readonly #written: (() => void) | undefined
  #writer = new Writer()

  /** @param written called whenever the operating system has accepted a batch */
  constructor(socket: Socket, type: Type<Frame>, written?: () => void) {
    this.#socket = socket
    this.#type = type
    this.#written = written
  }

  /** The bytes that have not left this process yet. */
  get unsentBytes(): number {
    return this.#writer.length + this.#socket.writableLength
  }

  add(frame: Frame): void {
    this.#endFrame(this.#beginFrame(frame), 0)
  }

  /**
   * Adds a frame whose last field is long, without copying that field.
   * @param frame the frame with no bytes in its last field
   */
  addWithBody(frame: Frame, body: Uint8Array): void {
    const start = this.#beginFrame(frame)
    // Replaces the length of the empty field.
    this.#writer.length -= 1
    this.#writer.natural(body.length)
    this.#endFrame(start, body.length)
    this.#flush()
    if (this.#socket.writable) this.#socket.write(body, this.#written)
  }

  #beginFrame(frame: Frame): number {
    const writer = this.#writer
    const start = writer.length
    if (start === 0) setImmediate(() => this.#flush())
    for (let index = 0; index < lengthBytes; index += 1) writer.byte(0)
    this.#type.write(writer, frame)
    return start
  }

  #endFrame(start: number, followingBytes: number): void {
    const writer = this.#writer
    const length = writer.length - start - lengthBytes + followingBytes
    for (let index = 0; index < lengthBytes; index += 1) {
      writer.buffer[start + index] = length >>> (8 * (lengthBytes - 1 - index))
    }
  }

  #flush(): void {
    if (this.#writer.length === 0) return
    const bytes = this.#writer.finish()
    if (bytes.length > keptBytes) this.#writer = new Writer()
    else this.#writer.reset()
    if (this.#socket.writable) this.#socket.write(bytes, this.#written)
  }
}
