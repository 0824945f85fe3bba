import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Fingerprints } from '../fingerprints/fingerprint.ts'
import type { StateStore } from '../tables/state-store.ts'

/** The status of a state that is waiting to be expanded. */
export const waiting = 0
/** The status of a state that is being expanded, or has been. */
export const expanded = 1
/** The status of a state that this search will not expand: it is cut off, or another search expands it. */
export const left = 2
export type Status = typeof waiting | typeof expanded | typeof left

const nowhere = -1

/**
 * The stack of a depth-first search: the path from the initial state to the current one, and the successors
 * along it that are waiting to be expanded.
 */
export class SearchStack<N extends AnyNode> implements StateStore {
  count = 0
  added = false
  end = 0
  /** By stack index: the index of the state's parent; negative for the initial state. */
  readonly parents: number[] = []
  /** By stack index: the state's depth on this path. */
  readonly depths: number[] = []
  readonly statuses: Status[] = []
  readonly lows: number[] = []
  readonly highs: number[] = []
  /** The index of the state being expanded. */
  parent = nowhere
  /** If true, no state is kept. */
  closed = false
  #words = new Int32Array(1 << 12)
  readonly #starts: number[] = [0]
  readonly #fingerprints: Fingerprints<N>
  readonly #admits: (low: number, high: number, depth: number) => boolean

  /** @param admits decides whether to keep a state, given its fingerprint and depth */
  constructor(
    fingerprints: Fingerprints<N>,
    admits: (low: number, high: number, depth: number) => boolean,
  ) {
    this.#fingerprints = fingerprints
    this.#admits = admits
  }

  reserve(length: number): Int32Array {
    if (this.end + length > this.#words.length) {
      const larger = new Int32Array(Math.max(this.#words.length * 2, this.end + length))
      larger.set(this.#words)
      this.#words = larger
    }
    return this.#words
  }

  /** @returns the stack index, or −1 if the state is not kept */
  enter(length: number): number {
    const fingerprints = this.#fingerprints
    fingerprints.take(this.#words, this.end, length)
    const { low, high } = fingerprints
    const depth = this.parent === nowhere ? 0 : (this.depths[this.parent] as number) + 1
    this.added = !this.closed && this.#admits(low, high, depth)
    if (!this.added) return nowhere
    const index = this.count
    this.parents[index] = this.parent
    this.depths[index] = depth
    this.statuses[index] = waiting
    this.lows[index] = low
    this.highs[index] = high
    this.count += 1
    this.end += length
    this.#starts[this.count] = this.end
    return index
  }

  wordsOf(_place: number): Int32Array {
    return this.#words
  }

  start(index: number): number {
    return this.#starts[index] as number
  }

  stop(index: number): number {
    return this.#starts[index + 1] as number
  }

  /** Whether the state entered last, kept or not, equals the one at this index. */
  isLatest(index: number): boolean {
    const { low, high } = this.#fingerprints
    return this.lows[index] === low && this.highs[index] === high
  }

  /** Pops states until this many are left. */
  cutTo(count: number): void {
    this.count = count
    this.end = this.#starts[count] as number
  }

  /** The states on the path to a state, including it and excluding the initial state. */
  pathTo(index: number): number[] {
    const way: number[] = []
    for (
      let at = index;
      (this.parents[at] as number) !== nowhere;
      at = this.parents[at] as number
    ) {
      way.push(at)
    }
    return way.reverse()
  }
}
