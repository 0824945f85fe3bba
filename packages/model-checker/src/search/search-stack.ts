import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { Fingerprints } from '../fingerprints/fingerprint.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { PackedVectors } from '../tables/packed-vectors.ts'
import type { StateStore } from '../tables/state-store.ts'
import { layoutOf } from '../world/state-layout.ts'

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
  readonly vectors: PackedVectors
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
  readonly #vector: Int32Array
  readonly fingerprints: Fingerprints<N>
  readonly #admits: (low: number, high: number, depth: number) => boolean

  /** @param admits decides whether to keep a state, given its fingerprint and depth */
  constructor(
    setup: SearchSetup<N>,
    admits: (low: number, high: number, depth: number) => boolean,
  ) {
    const { length } = layoutOf(setup)
    this.vectors = new PackedVectors(length)
    this.#vector = new Int32Array(length)
    this.fingerprints = new Fingerprints(setup)
    this.#admits = admits
  }

  /** @returns the stack index, or −1 if the state is not kept */
  enter(): number {
    const { fingerprints } = this
    this.vectors.read(this.count, this.#vector)
    fingerprints.take(this.#vector)
    const { low, high } = fingerprints
    const depth = this.parent === nowhere ? 0 : (this.depths[this.parent] as number) + 1
    this.added = !this.closed && this.#admits(low, high, depth)
    if (!this.added) {
      this.vectors.length = this.count
      return nowhere
    }
    const index = this.count
    this.parents[index] = this.parent
    this.depths[index] = depth
    this.statuses[index] = waiting
    this.lows[index] = low
    this.highs[index] = high
    this.count += 1
    return index
  }

  /** Whether the state entered last, kept or not, equals the one at this index. */
  isLatest(index: number): boolean {
    const { low, high } = this.fingerprints
    return this.lows[index] === low && this.highs[index] === high
  }

  /** Pops states until this many are left. */
  cutTo(count: number): void {
    this.count = count
    this.vectors.length = count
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
