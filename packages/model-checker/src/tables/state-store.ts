/**
 * Stores the states of a search as vectors of 32-bit integers. To add one, write it at `end` in the array
 * that `reserve` returned, and then call `enter`.
 */
export interface StateStore {
  /** The number of vectors. */
  readonly count: number
  /** Whether the vector entered last was new. */
  readonly added: boolean
  /** The offset at which the next vector is written. */
  readonly end: number
  /** Makes room for a vector at `end`, and may move `end` for it. The array that it returns stays the same until the next call. */
  reserve(length: number): Int32Array
  /** Returns the id of the vector of this length that was written at `end`. */
  enter(length: number): number
  /** The array that holds the vector with this id. Read it before the next vector is added. */
  wordsOf(id: number): Int32Array
  /** The offset of the vector in its array. */
  start(id: number): number
  /** Just after the vector's last word. */
  stop(id: number): number
}
