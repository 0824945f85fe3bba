import { toHex } from '@quorate/primitives/hex'
import type { Random } from '@quorate/primitives/random'
import { doubleSha256 } from '@quorate/primitives/sha256'

/** The offset of the nonce in an 80-byte block header. */
const nonceOffset = 76

/**
 * Simulates proof of work as a lottery. The search for a nonce is memoryless, so a node with hash power `h`
 * at difficulty `D` (expected hashes per block) finds blocks as a Poisson process of rate h/D. The merged
 * process of all miners has the sum of the rates, and each block goes to a miner with a probability
 * proportional to its rate. One draw for all miners is therefore equivalent to one draw for each.
 */
export class Lottery {
  readonly #random: Random
  readonly #hashesPerSecond: readonly number[]
  /** Blocks per second for each node; 0 for a node that does not mine. */
  readonly #rates: Float64Array
  /** Undefined after a rate has changed. */
  #sumOfRates: number | undefined = undefined
  readonly #difficulties: Float64Array
  /** The ids of the blocks that were mined. No other id has valid work. */
  readonly #minted = new Map<string, number>()
  readonly #expectedHashes: (nBits: number) => number

  constructor(
    random: Random,
    hashesPerSecond: readonly number[],
    expectedHashes: (nBits: number) => number,
  ) {
    this.#random = random
    this.#hashesPerSecond = hashesPerSecond
    this.#rates = new Float64Array(hashesPerSecond.length)
    this.#difficulties = new Float64Array(hashesPerSecond.length)
    this.#expectedHashes = expectedHashes
  }

  /**
   * Starts a miner, or changes its difficulty. Returns whether the rates changed, so that the next block must
   * be redrawn.
   */
  mine(node: number, nBits: number): boolean {
    if (this.#difficulties[node] === nBits) return false
    this.#difficulties[node] = nBits
    this.#rates[node] = (this.#hashesPerSecond[node] as number) / this.#expectedHashes(nBits)
    this.#sumOfRates = undefined
    return true
  }

  stop(node: number): boolean {
    if (this.#difficulties[node] === 0) return false
    this.#difficulties[node] = 0
    this.#rates[node] = 0
    this.#sumOfRates = undefined
    return true
  }

  #sum(): number {
    if (this.#sumOfRates !== undefined) return this.#sumOfRates
    // `reduce` is several times slower, and this runs once per node when the difficulty changes.
    let sum = 0
    for (let node = 0; node < this.#rates.length; node += 1) sum += this.#rates[node] as number
    this.#sumOfRates = sum
    return sum
  }

  /** The time until the next block is found; undefined if no node mines. */
  drawDelayMicros(): number | undefined {
    const sum = this.#sum()
    if (sum <= 0) return undefined
    return Math.max(1, Math.round(this.#random.exponential(1_000_000 / sum)))
  }

  /** Draws the miner that found the block. */
  drawWinner(): number {
    const sum = this.#sum()
    let remaining = this.#random.next() * sum
    let winner = -1
    for (let node = 0; node < this.#rates.length; node += 1) {
      const rate = this.#rates[node] as number
      if (rate === 0) continue
      winner = node
      remaining -= rate
      if (remaining < 0) break
    }
    return winner
  }

  /** Sets the winning nonce in a header, and records its id as having valid work. */
  mint(header: Uint8Array, nBits: number): Uint8Array {
    const worked = header.slice()
    new DataView(worked.buffer, worked.byteOffset).setUint32(
      nonceOffset,
      this.#random.nextUint32() >>> 0,
      true,
    )
    this.#minted.set(toHex(doubleSha256(worked).reverse()), nBits)
    return worked
  }

  difficultyOf(node: number): number {
    return this.#difficulties[node] as number
  }

  verify(id: string, nBits: number): boolean {
    return this.#minted.get(id) === nBits
  }
}
