import type { Certainty } from './certainty.ts'

/** The visited set of a search that stores only fingerprints. Threads may share it. */
export interface Visited {
  /**
   * Claims a state. Only the first caller gets `new`.
   * @param depth the length of the path to the state
   */
  claim(low: number, high: number, depth: number): Claim
  /**
   * Whether the caller should expand a state that it claimed at this depth. It returns true for at most one
   * caller.
   */
  expand(low: number, high: number, depth: number): Expansion
  /** The certainty of a search that has visited this many states. */
  certainty(states: number): Certainty
}

/**
 * - `new`: the state was not claimed before.
 * - `seen`: it was, and this path reaches nothing more.
 * - `shallower`: it was, but by a longer path, so more of its descendants are now within the depth bound.
 * - `shallower, from the limit`: likewise, and the earlier path ended at the depth bound.
 */
export type Claim = 'new' | 'seen' | 'shallower' | 'shallower, from the limit'

/**
 * - `first`: the state has not been expanded yet.
 * - `again`: it was expanded at a greater depth.
 * - `no`: another thread reached it by a shorter path, and expands it.
 */
export type Expansion = 'first' | 'again' | 'no'
