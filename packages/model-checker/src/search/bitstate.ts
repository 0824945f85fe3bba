import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Certainty } from '../fingerprints/certainty.ts'
import type { Claim, Expansion, Visited } from '../fingerprints/visited-set.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { DepthFirst } from './depth-first.ts'

const defaultHashes = 3
/** The size limit of the array, whose bits have 32-bit indexes. */
const maxBytes = 2 ** 29
const minimumBytes = 8

export interface BitstateMemory {
  /** Memory for the bit array, at most 512 MiB. It is rounded down to a power of two. */
  readonly bytes: number
  /** The number of bits set per state. Default: 3. */
  readonly hashes?: number
}

/**
 * Bitstate hashing: a depth-first search for state spaces that do not fit in memory. Each state sets a few
 * bits in one array, and counts as visited if all of them are already set (Holzmann, An Analysis of Bitstate
 * Hashing, 1998).
 *
 * A violation that it finds is real. Finding none proves nothing, so the verdict is then `inconclusive`, with
 * an estimate of the fraction missed.
 * @throws RangeError if the memory is too small or too large, or if the depth is bounded: the bits do not
 *   record whether a state was reached by a longer path before
 */
export function bitstate<N extends AnyNode>(
  options: ExploreOptions<N>,
  { bytes, hashes = defaultHashes }: BitstateMemory,
): DepthFirst<N> {
  if (options.bounds?.depth !== undefined && options.bounds.depth !== Number.POSITIVE_INFINITY) {
    throw new RangeError('bitstate: the depth cannot be bounded: bound the events instead')
  }
  return new DepthFirst(options, { visited: new BitArray(bytes, hashes), begins: true })
}

/** The visited set as a Bloom filter (Bloom, 1970). */
class BitArray implements Visited {
  readonly #words: Int32Array
  readonly #mask: number
  readonly #hashes: number
  /** The number of set bits. */
  #ones = 0
  /** The expected number of states that were reached but mistaken for visited ones. */
  #omitted = 0

  constructor(bytes: number, hashes: number) {
    if (!(bytes >= minimumBytes && bytes <= maxBytes)) {
      throw new RangeError(`bitstate: ${bytes} bytes: must be ${minimumBytes} to ${maxBytes}`)
    }
    if (!(Number.isSafeInteger(hashes) && hashes >= 1)) {
      throw new RangeError(`bitstate: ${hashes} hashes: must be a natural number from 1`)
    }
    this.#words = new Int32Array(floorPowerOfTwo(bytes) / Int32Array.BYTES_PER_ELEMENT)
    this.#mask = this.#words.length * 32 - 1
    this.#hashes = hashes
  }

  /** Sets the bits of a state. Double hashing chooses them (Dillinger and Manolios, Bloom Filters in Probabilistic Verification, 2004). */
  claim(low: number, high: number): Claim {
    const before = this.#ones
    let bit = low
    let stride = high
    for (let i = 0; i < this.#hashes; i += 1) {
      const at = (bit & this.#mask) >>> 5
      const word = this.#words[at] as number
      const set = word | (1 << (bit & 31))
      if (set !== word) {
        this.#words[at] = set
        this.#ones += 1
      }
      bit = (bit + stride) | 0
      stride = (stride + i + 1) | 0
    }
    if (this.#ones === before) return 'seen'
    this.#countOmitted(before / (this.#mask + 1))
    return 'new'
  }

  expand(): Expansion {
    return 'first'
  }

  certainty(states: number): Certainty {
    const bits = this.#mask + 1
    return {
      kind: 'bitstate',
      bits,
      hashes: this.#hashes,
      hashFactor: bits / states,
      omittedShare: this.#omitted / (states + this.#omitted),
    }
  }

  /**
   * Called for each new state. Adds the expected number of states missed since the previous one, given the
   * fraction of bits set.
   */
  #countOmitted(fill: number): void {
    let taken = 1
    for (let i = 0; i < this.#hashes; i += 1) taken *= fill
    this.#omitted += taken / (1 - taken)
  }
}

function floorPowerOfTwo(bytes: number): number {
  let power = minimumBytes
  while (power * 2 <= bytes) power *= 2
  return power
}
