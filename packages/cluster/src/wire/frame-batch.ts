import type { Socket } from 'node:net'
import { type Type, Writer } from '@quorate/core/model'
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
    const writer = this.#writer
    const start = writer.length
    if (start === 0) setImmediate(() => this.#flush())
    for (let index = 0; index < lengthBytes; index += 1) writer.byte(0)
    this.#type.write(writer, frame)
    const length = writer.length - start - lengthBytes
    for (let index = 0; index < lengthBytes; index += 1) {
      writer.buffer[start + index] = length >>> (8 * (lengthBytes - 1 - index))
    }
  }

  #flush(): void {
    const bytes = this.#writer.finish()
    if (bytes.length > keptBytes) this.#writer = new Writer()
    else this.#writer.reset()
    if (this.#socket.writable) this.#socket.write(bytes, this.#written)
  }
}
