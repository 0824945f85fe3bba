import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'

/**
 * The moves of a state that a search need not take, because it reaches their successors in another way (Godefroid,
 * Partial-Order Methods for the Verification of Concurrent Systems, 1996). No state is left out, and the skipped moves
 * still count as transitions.
 *
 * Suppose that state s was first reached from p by move a. Let b be a move in s that belongs to another slot, and that
 * concerns no message which a has sent. Then b was possible in p too. Move a is still possible after b, since both fit
 * into any bound that they share. If both orders give the same history, the two moves commute: b after a leads to the
 * same state as a after b.
 *
 * A breadth-first search skips b if, in p, it took b before a or skipped it. The state after b alone was then found
 * before s, and has been expanded already. So the states are found in the same order as without sleep sets.
 *
 * A depth-first search skips b if its slot is lower than that of a. It may also skip a move of the other path, but this
 * cannot go on forever. Each time, either b moves to an earlier state, or the last move has a higher slot. All threads
 * agree on slots, so this also holds across threads.
 *
 * The members below describe the moves that are awake. Waking too many moves costs time, but loses no state.
 */
export interface SleepSet {
  /** One bit for each slot whose moves are all taken. That includes every slot whose local state the last move changed. */
  awakeSlots: number
  /** A move is taken if the bit of its rank is set. Ranks that are equal modulo 32 share a bit. */
  awakeRanks: number
  /** Moves with one of these flags are taken. */
  awakeFlags: number
  /** The number of the last move's outcome; −1 if that move is not visible. */
  outcome: number
  /** The history before the last move. */
  history: number
}

/** Skips nothing. */
export const emptySleepSet: Readonly<SleepSet> = {
  awakeSlots: -1,
  awakeRanks: 0,
  awakeFlags: 0,
  outcome: -1,
  history: 0,
}

/** The number of bits in `awakeSlots`. */
export const awakeSlotBits = 32

/** Whether every state is expanded in full, and moves of different slots depend on each other only as described above. */
export function allowsSleepSets<N extends AnyNode>(setup: SearchSetup<N>): boolean {
  const { constraint, symmetry, reduction, timing, globalClock, byzantine, nodes } = setup
  const isWhole = !constraint && !symmetry && reduction === 'none'
  const areIndependent = timing !== 'lockstep' && !globalClock && !byzantine.anyHearsAtOnce
  return isWhole && areIndependent && nodes.length <= awakeSlotBits
}
