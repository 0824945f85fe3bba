const prefaceBytes = 24
const headerBytes = 9
const rstStreamType = 3

/** Cuts what an HTTP/2 session receives at the end of each frame. It holds back no bytes. */
export class FrameSplitter {
  /** How many RST_STREAM frames have arrived. */
  resets = 0
  #header: number[] = []
  #payloadBytesLeft: number

  /** @param isServer a server first receives the client's connection preface, which is not a frame */
  constructor(isServer: boolean) {
    this.#payloadBytesLeft = isServer ? prefaceBytes : 0
  }

  split(bytes: Buffer): Buffer[] {
    const parts: Buffer[] = []
    let start = 0
    let end = 0
    while (end < bytes.length) {
      if (this.#payloadBytesLeft > 0) {
        const length = Math.min(this.#payloadBytesLeft, bytes.length - end)
        this.#payloadBytesLeft -= length
        end += length
      } else this.#addToHeader(bytes[end++]!)
      const endsFrame = this.#payloadBytesLeft === 0 && this.#header.length === 0
      if (!endsFrame && end < bytes.length) continue
      parts.push(bytes.subarray(start, end))
      start = end
    }
    return parts
  }

  #addToHeader(byte: number): void {
    const header = this.#header
    if (header.push(byte) < headerBytes) return
    this.#payloadBytesLeft = (header[0]! << 16) | (header[1]! << 8) | header[2]!
    if (header[3] === rstStreamType) this.resets += 1
    this.#header = []
  }
}
