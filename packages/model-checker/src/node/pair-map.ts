import { PairTable } from '../tables/pair-table.ts'

/**
 * A map whose keys are pairs of 32-bit integers. It suits the caches that every step uses better than `Map`, because
 * its hash table is one typed array, which the garbage collector need not trace.
 */
export class PairMap<T> {
  /** In order of insertion. */
  readonly values: T[] = []
  readonly #indexes = new PairTable()

  /** The index of a key's value in `values`, or −1 if the key is not in the map. */
  indexOf(first: number, second = 0): number {
    return this.#indexes.get(first, second)
  }

  get(first: number, second = 0): T | undefined {
    const index = this.indexOf(first, second)
    return index < 0 ? undefined : this.values[index]
  }

  /** Adds a key that is not in the map yet, and returns its value. */
  add(value: T, first: number, second = 0): T {
    this.#indexes.add(first, second, this.values.push(value) - 1)
    return value
  }
}
