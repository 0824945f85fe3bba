import type { PackedVectors } from './packed-vectors.ts'

/** Stores the states of a search. To add a state, append it to `vectors`, and then call `enter`. */
export interface StateStore {
  /** By id. The vectors from `count` on are candidates, which have not been entered yet. */
  readonly vectors: PackedVectors
  /** The number of states. */
  readonly count: number
  /** Whether the state entered last was new. */
  readonly added: boolean
  /** Returns the id of the only candidate, and drops the candidate if it is not new. */
  enter(): number
}
