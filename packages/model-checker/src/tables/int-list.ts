/** 4 MB. */
const chunkBits = 20
const chunkLength = 1 << chunkBits

/** A list of 32-bit integers, stored in chunks so that growing it copies nothing. */
export class IntList {
  length = 0
  readonly #chunks: Int32Array[] = []

  get bytes(): number {
    return this.#chunks.length * chunkLength * 4
  }

  at(index: number): number {
    return (this.#chunks[index >>> chunkBits] as Int32Array)[index & (chunkLength - 1)] as number
  }

  set(index: number, value: number): void {
    ;(this.#chunks[index >>> chunkBits] as Int32Array)[index & (chunkLength - 1)] = value
  }

  push(value: number): void {
    const index = this.length & (chunkLength - 1)
    if (index === 0) this.#chunks.push(new Int32Array(chunkLength))
    const last = this.#chunks[this.#chunks.length - 1] as Int32Array
    last[index] = value
    this.length += 1
  }
}
