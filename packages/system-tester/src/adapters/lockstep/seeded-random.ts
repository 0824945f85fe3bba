/**
 * The generator sfc32. Each node's process loads this file, and would take several times as long to
 * start if it imported the generator in `primitives`.
 */
export class SeededRandom {
  #a = 0x9e3779b9
  #b: number
  #c: number
  #counter = 1

  constructor(seed: number) {
    this.#b = seed | 0
    this.#c = Math.floor(seed / 2 ** 32) | 0
    for (let round = 0; round < 16; round++) this.#nextUint32()
  }

  /** A number from 0 up to, but not including, 1. */
  next(): number {
    return ((this.#nextUint32() >>> 5) * 2 ** 26 + (this.#nextUint32() >>> 6)) / 2 ** 53
  }

  fill(bytes: Uint8Array): void {
    for (let index = 0; index < bytes.length; index++) bytes[index] = this.#nextUint32()
  }

  #nextUint32(): number {
    const result = (this.#a + this.#b + this.#counter++) | 0
    this.#a = this.#b ^ (this.#b >>> 9)
    this.#b = (this.#c + (this.#c << 3)) | 0
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + result) | 0
    return result >>> 0
  }
}
