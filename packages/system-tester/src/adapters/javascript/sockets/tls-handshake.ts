const headerBytes = 5
/** The most that one side sends in a handshake of TLS 1.2 or 1.3, with a retry and two session tickets. */
const handshakeRecords = 12

/** A part of the bytes that flow in one direction of a connection. */
export interface Segment {
  readonly bytes: Buffer
  /** Whether it takes up room in the receiver's window. */
  readonly isCounted: boolean
}

/**
 * Finds the records of a TLS handshake in a stream. Their lengths differ between runs, as those of
 * signatures do, so they must not decide when a window is full or where a read ends. TLS 1.3 disguises them as
 * application data, so this takes a fixed number of records. The sender and the receiver get the same result.
 */
export class TlsHandshake {
  #hasBegun = false
  #recordsLeft = 0
  #header: number[] = []
  #bodyBytesLeft = 0

  /** Splits what one `write` call carries: a segment for each record of the handshake, and one for the rest. */
  split(bytes: Buffer): Segment[] {
    const segments: Segment[] = []
    if (!this.#hasBegun && isHello(bytes)) {
      this.#hasBegun = true
      this.#recordsLeft = handshakeRecords
    }
    let rest = bytes
    while (rest.length > 0) {
      const isCounted = this.#recordsLeft === 0
      const length = isCounted ? rest.length : this.#skipRecord(rest)
      segments.push({ bytes: rest.subarray(0, length), isCounted })
      rest = rest.subarray(length)
    }
    return segments
  }

  /** Returns how many of the bytes belong to the current record. */
  #skipRecord(bytes: Buffer): number {
    const inHeader = Math.min(headerBytes - this.#header.length, bytes.length)
    for (const byte of bytes.subarray(0, inHeader)) this.#header.push(byte)
    if (this.#header.length < headerBytes) return inHeader
    if (inHeader > 0) this.#bodyBytesLeft = this.#header[3]! * 256 + this.#header[4]!
    const inBody = Math.min(this.#bodyBytesLeft, bytes.length - inHeader)
    this.#bodyBytesLeft -= inBody
    if (this.#bodyBytesLeft === 0) {
      this.#header = []
      this.#recordsLeft--
    }
    return inHeader + inBody
  }
}

/** A handshake record of version 3.x with a ClientHello or ServerHello. It may follow plain text, as with STARTTLS. */
function isHello(bytes: Buffer): boolean {
  return bytes[0] === 0x16 && bytes[1] === 0x03 && (bytes[5] === 1 || bytes[5] === 2)
}
