import type { AnyNode } from '../../model/machine.ts'
import type { Fingerprints } from '../fingerprints/fingerprint.ts'
import type { StateStore } from '../tables/state-store.ts'

/** The fate of a state that waits to be expanded. */
export const waiting = 0
/** The fate of a state that is being expanded, or was. */
export const expanded = 1
/** The fate of a state that is not expanded here: nothing is to follow it, or another search expands it. */
export const left = 2
export type Fate = typeof waiting | typeof expanded | typeof left

const nowhere = -1

/**
 * The states that a depth-first search keeps: those on the path from the first state to the current one,
 * and those next to this path that still wait to be expanded.
 */
export class SearchStack<N extends AnyNode> implements StateStore {
  count = 0
  added = false
  end = 0
  /** By place, the place of the state from which each was reached; below zero for the first. */
  readonly parents: number[] = []
  /** By place, how many events led to the state by this path. */
  readonly depths: number[] = []
  readonly fates: Fate[] = []
  readonly lows: number[] = []
  readonly highs: number[] = []
  /** The place of the state that is being expanded. */
  parent = nowhere
  /** If true, no state is kept. */
  closed = false
  #words = new Int32Array(1 << 12)
  readonly #starts: number[] = [0]
  readonly #fingerprints: Fingerprints<N>
  readonly #admits: (low: number, high: number, depth: number) => boolean

  /** @param admits whether to keep the state with this fingerprint, which so many events led to */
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

  /** @returns the place, or −1 where the state is not kept */
  enter(length: number): number {
    const fingerprints = this.#fingerprints
    fingerprints.take(this.#words, this.end, length)
    const { low, high } = fingerprints
    const depth = this.parent === nowhere ? 0 : (this.depths[this.parent] as number) + 1
    this.added = !this.closed && this.#admits(low, high, depth)
    if (!this.added) return nowhere
    const place = this.count
    this.parents[place] = this.parent
    this.depths[place] = depth
    this.fates[place] = waiting
    this.lows[place] = low
    this.highs[place] = high
    this.count += 1
    this.end += length
    this.#starts[this.count] = this.end
    return place
  }

  wordsOf(_place: number): Int32Array {
    return this.#words
  }

  start(place: number): number {
    return this.#starts[place] as number
  }

  stop(place: number): number {
    return this.#starts[place + 1] as number
  }

  /** Whether the state that was entered last equals the one at a place. It need not have been kept. */
  isLatest(place: number): boolean {
    const { low, high } = this.#fingerprints
    return this.lows[place] === low && this.highs[place] === high
  }

  /** Removes all states from a place on, except one of them, which moves to that place. */
  keepOnly(kept: number, place: number): void {
    const start = this.start(kept)
    const stop = this.stop(kept)
    this.#words.copyWithin(this.start(place), start, stop)
    for (const column of [this.parents, this.depths, this.fates, this.lows, this.highs]) {
      column[place] = column[kept] as never
    }
    this.count = place + 1
    this.end = this.start(place) + stop - start
    this.#starts[this.count] = this.end
  }

  /** Removes states from the top until so many are left. */
  cutTo(count: number): void {
    this.count = count
    this.end = this.#starts[count] as number
  }

  /** The states on the path to a state, with this state, but without the first one. */
  wayTo(place: number): number[] {
    const way: number[] = []
    for (
      let at = place;
      (this.parents[at] as number) !== nowhere;
      at = this.parents[at] as number
    ) {
      way.push(at)
    }
    return way.reverse()
  }
}
