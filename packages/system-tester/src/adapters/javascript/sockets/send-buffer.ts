import type { ErrorCode } from './bindings.ts'
import { TlsHandshake } from './tls-handshake.ts'

/** The most that a sender may have sent, and the peer's program has not read. */
const windowBytes = 262_144

export type Completion = (error?: ErrorCode) => void

interface WaitingWrite {
  rest: Buffer
  readonly done: Completion
}

/** Sends writes in order, as far as the peer's window allows. */
export class SendBuffer {
  readonly #waiting: WaitingWrite[] = []
  readonly #handshake = new TlsHandshake()
  readonly #send: (bytes: Buffer) => void
  #roomBytes = windowBytes

  constructor(send: (bytes: Buffer) => void) {
    this.#send = send
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  get waitingBytes(): number {
    return this.#waiting.reduce((sum, { rest }) => sum + rest.length, 0)
  }

  /** Returns true if all bytes were sent at once. Otherwise `done` is called later. */
  write(bytes: Buffer, done: Completion): boolean {
    const write = { rest: bytes, done }
    if (this.isEmpty && this.#sendWhatFits(write)) return true
    this.#waiting.push(write)
    return false
  }

  /** Returns the callbacks of the writes that are now complete. */
  openWindow(bytes: number): Completion[] {
    this.#roomBytes += bytes
    const complete: Completion[] = []
    while (!this.isEmpty && this.#sendWhatFits(this.#waiting[0]!)) {
      complete.push(this.#waiting.shift()!.done)
    }
    return complete
  }

  /** Drops the writes that wait, and returns their callbacks. */
  clear(): Completion[] {
    return this.#waiting.splice(0).map(({ done }) => done)
  }

  #sendWhatFits(write: WaitingWrite): boolean {
    const last = this.#handshake.split(write.rest).at(-1)
    const countedBytes = last?.isCounted ? last.bytes.length : 0
    const fittingBytes = Math.min(countedBytes, this.#roomBytes)
    const length = write.rest.length - countedBytes + fittingBytes
    if (length > 0) this.#send(write.rest.subarray(0, length))
    this.#roomBytes -= fittingBytes
    write.rest = write.rest.subarray(length)
    return write.rest.length === 0
  }
}
