import type { Certainty } from './certainty.ts'

/** The states that a search has seen, known by their fingerprints alone. Several threads may share them. */
export interface Visited {
  /**
   * Claims a state: only the first to ask gets it as `new`.
   * @param depth how many events led to it
   */
  claim(low: number, high: number, depth: number): Claim
  /** Whether whoever asks is to expand a state that it claimed at this depth. Nobody else is told the same. */
  expand(low: number, high: number, depth: number): Expansion
  /** How sure a search is that has seen so many states. */
  certainty(states: number): Certainty
}

/**
 * `new`: nobody had claimed the state. `seen`: somebody had, and nothing more can follow it now.
 * `shallower`: somebody had, but after more events than now, so that within the bound of the depth more
 * can follow it now. `from the limit`: at the earlier depth nothing could follow it.
 */
export type Claim = 'new' | 'seen' | 'shallower' | 'shallower, from the limit'

/** `first`: it was not expanded yet. `again`: it was, but at a greater depth. `no`: another search came there by a shorter path, and expands it. */
export type Expansion = 'first' | 'again' | 'no'
