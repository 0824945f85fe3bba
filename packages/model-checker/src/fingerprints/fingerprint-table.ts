// oxlint-disable no-restricted-globals -- Threads may share the table; who claims a state first changes no result.
import type { Certainty } from './certainty.ts'
import { fingerprintBits } from './fingerprint.ts'
import type { Claim, Expansion, Visited } from './visited-set.ts'

const initialSlots = 1 << 16
const bytesPerWord = 4
const twoTo65 = 36893488147419103232

/**
 * The visited set of a depth-first search: a hash table of fingerprints with open addressing and linear
 * probing.
 *
 * Threads may share it. A thread claims a slot by writing its first word atomically, and then writes the
 * second. Another thread that finds the slot in between waits for the second word. With a depth bound there
 * is a third word: (d + 1) × 2, plus 1 once the state is expanded, where d is the length of the shortest
 * known path to the state. Fingerprints are never removed, so lookups need no lock.
 */
export class FingerprintTable implements Visited {
  /** The number of fingerprints that were first claimed through this object. */
  claimed = 0
  readonly #stride: number
  readonly #depthLimit: number
  readonly #fixed: boolean
  #words: Int32Array
  #mask: number

  /**
   * @param depthLimit the depth bound, or Infinity
   * @param words a table shared between threads, which does not grow by itself. By default the table
   *   allocates a private array
   */
  constructor(depthLimit: number, words?: Int32Array) {
    this.#depthLimit = depthLimit
    this.#stride = strideFor(depthLimit)
    this.#fixed = words !== undefined
    this.#words = words ?? new Int32Array(initialSlots * this.#stride)
    this.#mask = this.#words.length / this.#stride - 1
  }

  /** The size in bytes of a table for this many fingerprints. It is a power of two. */
  static bytesFor(slots: number, depthLimit: number): number {
    return slots * strideFor(depthLimit) * bytesPerWord
  }

  get slots(): number {
    return this.#mask + 1
  }

  claim(low: number, high: number, depth = 0): Claim {
    const words = this.#words
    const stride = this.#stride
    let slot = low & this.#mask
    for (;;) {
      const at = slot * stride
      let word = words[at] as number
      if (word === 0) {
        // Atomic operations are calls into the engine, so a single-threaded table avoids them.
        if (this.#fixed) word = Atomics.compareExchange(words, at, 0, low)
        else words[at] = low
        if (word === 0) {
          this.#fill(at, high, depth)
          return 'new'
        }
      }
      if (word === low && this.#second(at) === high) {
        return stride === 2 ? 'seen' : this.#claimShallower(at + 2, depth)
      }
      slot = (slot + 1) & this.#mask
      if (slot === (low & this.#mask)) throw new RangeError('the fingerprint table is full')
    }
  }

  expand(low: number, high: number, depth: number): Expansion {
    if (this.#stride === 2) return 'first'
    const at = this.#find(low, high) + 2
    if (Atomics.load(this.#words, at) >> 1 < depth + 1) return 'no'
    return (Atomics.or(this.#words, at, 1) & 1) === 0 ? 'first' : 'again'
  }

  /** An upper bound on the probability of any fingerprint collision among n states: n² / 2^65. */
  certainty(states: number): Certainty {
    const omissionProbability = Math.min(1, (states * states) / twoTo65)
    return { kind: 'hashed', bits: fingerprintBits, omissionProbability }
  }

  /**
   * Rehashes into a larger array, which must be empty except where it overlaps the current one. No other
   * thread may use either array meanwhile.
   */
  moveTo(words: Int32Array): void {
    const overlaps = words.buffer === this.#words.buffer
    const before = overlaps ? this.#words.slice() : this.#words
    words.fill(0)
    this.use(words)
    const stride = this.#stride
    for (let old = 0; old < before.length; old += stride) {
      const low = before[old] as number
      if (low === 0) continue
      let slot = low & this.#mask
      while (words[slot * stride] !== 0) slot = (slot + 1) & this.#mask
      for (let i = 0; i < stride; i += 1) words[slot * stride + i] = before[old + i] as number
    }
  }

  /** Switches to an array into which another thread has rehashed the table. */
  use(words: Int32Array): void {
    this.#words = words
    this.#mask = words.length / this.#stride - 1
  }

  #fill(at: number, high: number, depth: number): void {
    // A word is never torn. So the write must be atomic only where it publishes a third word.
    if (this.#stride === 2) this.#words[at + 1] = high
    else {
      Atomics.store(this.#words, at + 2, (depth + 1) << 1)
      Atomics.store(this.#words, at + 1, high)
    }
    this.claimed += 1
    if (!this.#fixed && this.claimed > 0.75 * this.#mask) {
      this.moveTo(new Int32Array(this.#words.length * 2))
    }
  }

  /** Reads the second word of a claimed slot, waiting until it is written. */
  #second(at: number): number {
    let word = this.#words[at + 1] as number
    while (word === 0) word = Atomics.load(this.#words, at + 1)
    return word
  }

  #claimShallower(at: number, depth: number): Claim {
    let word = Atomics.load(this.#words, at)
    while (depth + 1 < word >> 1) {
      const before = Atomics.compareExchange(this.#words, at, word, ((depth + 1) << 1) | (word & 1))
      if (before === word) {
        return (word >> 1) - 1 >= this.#depthLimit ? 'shallower, from the limit' : 'shallower'
      }
      word = before
    }
    return 'seen'
  }

  #find(low: number, high: number): number {
    const stride = this.#stride
    let slot = low & this.#mask
    while (this.#words[slot * stride] !== low || this.#second(slot * stride) !== high) {
      slot = (slot + 1) & this.#mask
    }
    return slot * stride
  }
}

function strideFor(depthLimit: number): number {
  return depthLimit === Number.POSITIVE_INFINITY ? 2 : 3
}
