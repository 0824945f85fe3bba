import { refuseRemovedMembers } from '@quorate/primitives/removed-members'
import type { History } from '../history.ts'
import { Backtracking, type SearchLimits, type SearchOutcome } from './backtracking.ts'
import {
  keepsClientOrder,
  type Predecessors,
  predecessorsOf,
  type SequentialClients,
} from './client-order.ts'
import type { Specification } from './model.ts'
import { type Timeline, timelineOf } from './timeline.ts'
import type { Memory } from './visited-configurations.ts'
import { checkWitness } from './witness.ts'

/** Steps between two pauses of the search. */
export const stepsPerSlice = 1 << 15

/**
 * Searches for a linearization: a sequential order of the operations in which every result is legal. It must
 * respect real time, and the program order of each client that is `sequential`. `operations` are sorted by
 * call.
 *
 * This is the algorithm of Wing and Gong (Testing and Verifying Concurrent Objects, 1993), as in Knossos and
 * porcupine. Any remaining operation that was called before the earliest remaining return may be next; try
 * each, and backtrack when none is legal. It uses the memoization of Lowe (Testing for Linearizability,
 * 2017): a configuration, which is the set of linearized operations and the resulting state, is never
 * searched twice.
 *
 * The set has a compact form. Take the earliest remaining return: every operation that returned before it is
 * in the set, and none that was called after it. So this return, and a bit for each operation in progress at
 * that time, are enough.
 *
 * These rules prune the search. If a linearization exists, each rule leaves one to be found:
 * - A read-only operation (`isPure`) that is legal now is linearized at once, with no alternative tried. If a
 *   later position works, so does this one.
 * - A pending operation need not be linearized at all, so the search ends when all others are. It is linearized
 *   only where it affects the next operation; otherwise it could be left out.
 * - A write that no remaining operation can observe (`isUnseen`) is not tried on its own. It is linearized,
 *   with no alternative tried, just before another write or when it is the first to return. The reason: in
 *   any linearization, the operation right after it is a write, or there is none. Any other operation that
 *   can distinguish its state from the previous one (by needing it, needing another, or changing it) may
 *   observe it; and a pending operation that can distinguish them has no effect there, so it is left out. So
 *   the unobserved write can move later, to just before the next observed write or to its own return. At that
 *   point all unobserved writes that may be next can be linearized. The observed write hides them, and
 *   nothing misses them at their old positions, which were also just before a write or at the end.
 * - Among equivalent operations (`equivalenceClass`), the first to return is linearized first, and among pending ones
 *   the first called. Swapping two of them keeps a linearization valid.
 * - A value that a remaining operation needs is not overwritten if nothing can restore it (`isDeadEnd`). Nor
 *   is a value appended to if a remaining read saw a different continuation.
 *
 * Many histories need none of this. If a linearization is expected, a greedy search without backtracking runs
 * first. And if it is known which write each operation observed, `decide` answers without a search.
 *
 * An operation cannot be next while its predecessor remains. So an operation that has a successor is never
 * postponed, either as unobserved or in favour of an equivalent one.
 *
 * The search periodically yields the number of configurations so far.
 */
export function* searchOrder(
  operations: History<unknown, unknown>,
  specification: Specification,
  limits: SearchLimits,
  memory: Memory,
  expected: 'linearization' | 'none',
  sequential?: SequentialClients,
): Generator<number, SearchOutcome, void> {
  refuseRemovedMembers('specification', specification)
  const predecessors = predecessorsOf(operations, sequential)
  // Created only if a search is needed.
  let timeline: Timeline | undefined
  const begin = (way: 'straight on' | 'back and forth') => {
    // A pending read-only operation never affects another.
    timeline ??= timelineOf(
      operations,
      operations.map((one, index) => one.return !== undefined || !specification.isPure(index)),
      predecessors,
    )
    return new Backtracking(operations, timeline, specification, limits, memory, way)
  }
  let outcome =
    expected === 'linearization'
      ? begin('straight on').advance(Number.POSITIVE_INFINITY)
      : undefined
  if (outcome?.kind !== 'found') outcome = decidedOutcome(operations, specification, predecessors)
  if (outcome === undefined) {
    specification.beginSearch?.(operations, 'linearization')
    const search = begin('back and forth')
    for (;;) {
      outcome = search.advance(stepsPerSlice)
      if (outcome !== undefined) break
      yield search.configurations
    }
  }
  if (outcome.kind === 'found') {
    checkWitness(operations, specification, outcome.order, predecessors)
  }
  return outcome
}

function decidedOutcome(
  operations: History<unknown, unknown>,
  specification: Specification,
  predecessors: Predecessors | undefined,
): SearchOutcome | undefined {
  const decided = specification.decide(operations)
  if (decided === undefined) return undefined
  if (decided === 'contradicted' || 'contradictedBy' in decided) {
    const contradictedBy =
      decided === 'contradicted' ? Number.POSITIVE_INFINITY : decided.contradictedBy
    return { kind: 'none', configurations: 0, contradictedBy }
  }
  // `decide` considers only real time. If its order violates a client's program order, there may still be
  // another.
  return keepsClientOrder(decided, predecessors)
    ? { kind: 'found', configurations: 0, order: decided }
    : undefined
}
