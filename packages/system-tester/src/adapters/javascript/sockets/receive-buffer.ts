import { type Segment, TlsHandshake } from './tls-handshake.ts'

/** The most that one read returns, as in libuv. The window also reopens in steps of this size. */
const readBytes = 65_536

/** What has arrived on a connection, and the program has not read. */
export class ReceiveBuffer {
  readonly #segments: Segment[] = []
  readonly #handshake = new TlsHandshake()
  readonly #openWindow: (bytes: number) => void
  #bytesSinceWindow = 0

  constructor(openWindow: (bytes: number) => void) {
    this.#openWindow = openWindow
  }

  get isEmpty(): boolean {
    return this.#segments.length === 0
  }

  add(bytes: Buffer): void {
    for (const segment of this.#handshake.split(bytes)) this.#segments.push(segment)
  }

  /** Removes the next bytes. A record of a TLS handshake is never joined with others. */
  read(maxBytes = readBytes): Buffer {
    const first = this.#segments[0]!
    if (!first.isCounted) return this.#take(maxBytes)
    const parts: Buffer[] = []
    let length = 0
    const limit = Math.min(maxBytes, readBytes)
    while (length < limit && this.#segments[0]?.isCounted) {
      const part = this.#take(limit - length)
      parts.push(part)
      length += part.length
    }
    this.#bytesSinceWindow += length
    if (this.#bytesSinceWindow >= readBytes) {
      this.#bytesSinceWindow -= readBytes
      this.#openWindow(readBytes)
    }
    return Buffer.concat(parts, length)
  }

  #take(maxBytes: number): Buffer {
    const { bytes, isCounted } = this.#segments[0]!
    if (bytes.length <= maxBytes) this.#segments.shift()
    else this.#segments[0] = { bytes: bytes.subarray(maxBytes), isCounted }
    return bytes.subarray(0, maxBytes)
  }
}
