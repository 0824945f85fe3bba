import { finish, mix, mixOther } from './tuple-hash.ts'
import { TupleNumbers } from './tuple-numbers.ts'

/**
 * The visited set of a search. Each configuration is a tuple of 32-bit words.
 * - `exact` stores the words, so it never mistakes a new tuple for a visited one.
 * - `hashed` stores a 64-bit hash of each tuple, in 11 to 21 bytes whatever its length. Tuples with the same
 *   hash are merged, so a search may miss a linearization, but never finds a wrong one.
 */
export type Memory = 'exact' | 'hashed'

export const defaultHashBits = 64

export interface VisitedConfigurations {
  /** The tuple to be visited next; the caller fills it in. */
  readonly next: Int32Array
  /** The number of visited configurations. */
  readonly size: number
  /** The peak bytes needed to add one more. */
  readonly bytesForNext: number
  /** Visits the tuple in `next`. Returns whether it was new. */
  visitNext(): boolean
}

/** Creates a visited set for tuples of `width` words. `hashBits` is the number of hash bits kept, up to 64. */
export function visitedConfigurations(
  memory: Memory,
  width: number,
  hashBits = defaultHashBits,
): VisitedConfigurations {
  return memory === 'exact'
    ? new ExactConfigurations(width)
    : new HashedConfigurations(width, hashBits)
}

class ExactConfigurations extends TupleNumbers implements VisitedConfigurations {
  visitNext(): boolean {
    const { size } = this
    return this.numberOfNext() === size
  }
}

/** An open-addressing table of hashes, two words each. Both are 0 in an empty slot. */
class HashedConfigurations implements VisitedConfigurations {
  readonly next: Int32Array
  size = 0
  private table = new Int32Array(2 * 64)
  private readonly lowMask: number
  private readonly highMask: number

  constructor(width: number, hashBits: number) {
    this.next = new Int32Array(width)
    this.lowMask = maskOf(Math.min(hashBits, 32))
    this.highMask = maskOf(Math.max(hashBits - 32, 0))
  }

  /** While the table grows, the old one and the new one both exist. */
  get bytesForNext(): number {
    return this.isFull ? 3 * this.table.byteLength : this.table.byteLength
  }

  visitNext(): boolean {
    if (this.isFull) this.grow()
    let low = 0
    let high = 0x2545f491
    const { next } = this
    for (let position = 0; position < next.length; position++) {
      const word = next[position] as number
      low = mix(low, word)
      high = mixOther(high, word)
    }
    low = finish(low) & this.lowMask
    high = finish(high) & this.highMask
    if (low === 0 && high === 0) high = 1
    if (!insert(this.table, low, high)) return false
    this.size++
    return true
  }

  /** A quarter of the slots stays empty: a slot has two words. */
  private get isFull(): boolean {
    return this.size * 8 >= this.table.length * 3
  }

  private grow(): void {
    const old = this.table
    this.table = new Int32Array(old.length * 2)
    for (let from = 0; from < old.length; from += 2) {
      const low = old[from] as number
      const high = old[from + 1] as number
      if (low !== 0 || high !== 0) insert(this.table, low, high)
    }
  }
}

/** A mask of the lowest `bits` bits. */
function maskOf(bits: number): number {
  return bits === 32 ? -1 : (1 << bits) - 1
}

/** Puts a hash into a table. Returns whether it was not there. */
function insert(table: Int32Array, low: number, high: number): boolean {
  const last = table.length - 2
  let slot = (low << 1) & last
  for (; table[slot] !== 0 || table[slot + 1] !== 0; slot = (slot + 2) & last) {
    if (table[slot] === low && table[slot + 1] === high) return false
  }
  table[slot] = low
  table[slot + 1] = high
  return true
}
