import { mix } from '@quorate/protocol-api'

/**
 * The checksum of a trace file, computed piece by piece. It equals `mixBytes(0, content)` of the
 * whole content.
 */
export class Checksum {
  #hash: number
  /** The bytes that do not yet fill a 32-bit word. */
  readonly #rest = new Uint8Array(4)
  #restLength = 0

  /** @param length of the whole content, in bytes */
  constructor(length: number) {
    this.#hash = mix(0, length)
  }

  add(piece: Uint8Array): void {
    let at = 0
    while (this.#restLength > 0 && at < piece.length) {
      this.#keep(piece[at] as number)
      at += 1
    }
    const view = new DataView(piece.buffer, piece.byteOffset, piece.byteLength)
    for (; at + 4 <= piece.length; at += 4) this.#hash = mix(this.#hash, view.getInt32(at, true))
    for (; at < piece.length; at += 1) this.#keep(piece[at] as number)
  }

  #keep(byte: number): void {
    this.#rest[this.#restLength] = byte
    this.#restLength += 1
    if (this.#restLength < 4) return
    const word = new DataView(this.#rest.buffer).getInt32(0, true)
    this.#hash = mix(this.#hash, word)
    this.#restLength = 0
  }

  get value(): number {
    let hash = this.#hash
    for (let i = 0; i < this.#restLength; i += 1) hash = mix(hash, this.#rest[i] as number)
    return hash
  }
}
