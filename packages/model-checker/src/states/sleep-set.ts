import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'

/**
 * The moves of a state that a search need not take, because it reaches their successors in another way (Godefroid,
 * Partial-Order Methods for the Verification of Concurrent Systems, 1996). No state is left out, and the skipped moves
 * still count as transitions.
 *
 * Suppose that state s was first reached from p by move a. Let b be a move in s of a slot that a did not touch, and let
 * at most one of a and b be visible. Then b was possible in p, and a is still possible after it: both fit into any bound
 * that they share. The two commute, so b leads from s to the state that a leads to after b.
 *
 * A breadth-first search skips b if its rank is lower than that of a. The state after b alone was then found before s,
 * and has been expanded already. So the states are found in the same order as without sleep sets.
 *
 * A depth-first search skips b if its slot is lower than that of a. It may also skip a move of the other path, but this
 * cannot go on forever. Each time, either b moves to an earlier state, or the last move has a higher slot. All threads
 * agree on slots, so this also holds across threads.
 */
export interface SleepSet {
  /** Only moves of a lower rank are skipped. */
  rank: number
  /** One bit for each slot whose moves are all taken. */
  awakeSlots: number
  /** Moves with one of these flags are taken. */
  awakeFlags: number
}

/** Skips nothing. */
export const emptySleepSet: Readonly<SleepSet> = { rank: 0, awakeSlots: -1, awakeFlags: 0 }

const maxSlots = 32

/** Whether every state is expanded in full, and moves of different slots depend on each other only as described above. */
export function allowsSleepSets<N extends AnyNode>(setup: SearchSetup<N>): boolean {
  const { constraint, symmetry, reduction, timing, globalClock, byzantine, nodes } = setup
  const isWhole = !constraint && !symmetry && reduction === 'none'
  const areIndependent = timing !== 'lockstep' && !globalClock && !byzantine.anyHearsAtOnce
  return isWhole && areIndependent && nodes.length <= maxSlots
}
