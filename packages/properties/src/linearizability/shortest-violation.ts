import type { History, Operation } from '../history.ts'
import type { SearchLimits, SearchOutcome } from './backtracking.ts'
import type { SequentialClients } from './client-order.ts'
import type { SequentialModel } from './model.ts'
import { type PossibleStates, possibleStates, statesInOrder } from './possible-states.ts'
import { searchOrder } from './search.ts'
import { defaultHashBits, type Memory } from './visited-configurations.ts'

/** The first operation at which a history stops being linearizable, with the details that show why. */
export interface ShortestViolation<Command, Result> {
  /** The operation whose response makes the history non-linearizable. */
  readonly unplaced: Operation<Command, Result>
  /**
   * Whether `unplaced` is certainly the first operation at which the history stops being linearizable. If the search
   * ended at a resource limit, an earlier operation may already make the history non-linearizable.
   */
  readonly isFirst: boolean
  /**
   * A linearization of the longest linearizable prefix. In that prefix, `unplaced` counts as pending, and so do the
   * operations that returned after the end of the prefix.
   */
  readonly longestOrder: readonly Operation<Command, Result>[]
  /**
   * The states that the object may have had while `unplaced` was in progress, over all linearizations of the longest
   * linearizable prefix. Undefined if there are too many linearizations, or if `unplaced` may not be the first
   * violation.
   */
  readonly possible: PossibleStates | undefined
  /** The states that are possible after `longestOrder`, without considering any other linearization. */
  readonly statesInOrder: readonly string[]
  readonly certainty: Certainty
}

/** The certainty of the finding that no linearization exists. */
type Certainty =
  | { readonly kind: 'exact' }
  /**
   * Configurations were compared by 64-bit hashes. `oddsOfCollision` is the probability of a collision.
   */
  | { readonly kind: 'by hash'; readonly oddsOfCollision: number }

/** An upper bound on the probability of a hash collision among this many states. */
export function oddsOfCollision(states: number, hashBits = defaultHashBits): number {
  return Math.min(1, (states * states) / 2 / 2 ** hashBits)
}

/** The findings so far about a non-linearizable history. */
interface Known {
  /** A hint for the time of the violation. */
  readonly contradictedBy?: number
  /** The clients whose program order counts at equal times. */
  readonly sequential?: SequentialClients
}

/**
 * Finds the shortest non-linearizable prefix of a history. Operations that were called but had not returned by the end
 * of the prefix count as pending.
 *
 * Linearizability is prefix-closed, so bisection works. The bisection starts at the position where the search of the
 * whole history failed, which is usually the right place. Finding a linearization is usually quick, but proving that no
 * linearization exists may use the whole budget of the search. So each prefix that the bisection tries gets a small
 * budget, and counts as non-linearizable if that budget runs out. Only the final prefix is checked with the full
 * budget. If the full budget is not enough either, the prefix is only suspected to be non-linearizable.
 *
 * Finally, an exact search tries to confirm that the prefix, and so the whole history, is not linearizable. If that
 * search finds a linearization, the function returns undefined. If it runs out of budget, the function returns the
 * prefix unconfirmed.
 *
 * `operations` must be sorted by call. The arguments `memory` and `states` come from the earlier search that found the
 * operations non-linearizable. `memory` is the memory of that search, and `states` is the number of states that it
 * visited.
 */
export function* shortestViolation<Command, Result>(
  operations: History<Command, Result>,
  model: SequentialModel<Command, Result>,
  limits: SearchLimits,
  memory: Memory,
  states: number,
  known: Known = {},
): Generator<number, ShortestViolation<Command, Result> | undefined, void> {
  const byReturn = operations
    .filter((operation) => operation.return !== undefined)
    .sort((a, b) => (a.return as number) - (b.return as number))
  const { sequential } = known
  const violating = yield* firstViolation(operations, byReturn, model, limits, memory, known)
  const unplaced = byReturn[violating.returns - 1] as Operation<Command, Result>
  const prefix = prefixOf(operations, byReturn.slice(0, violating.returns))
  const exact = violating.isExact
    ? 'none'
    : (yield* searchOrder(prefix, model.specify(prefix), limits, 'exact', 'none', sequential)).kind
  if (exact === 'found') return undefined
  const isFirst = exact === 'none' || violating.isCertain
  const before = prefixOf(operations, byReturn.slice(0, violating.returns - 1), unplaced)
  const number = operations.indexOf(unplaced)
  const certainty: Certainty =
    exact === 'none' || memory === 'exact'
      ? { kind: 'exact' }
      : { kind: 'by hash', oddsOfCollision: oddsOfCollision(states, limits.hashBits) }
  return {
    unplaced,
    isFirst,
    longestOrder: violating.order.map((index) => before[index] as Operation<Command, Result>),
    // If some linearization may contain the operation after all, nothing can be said about all of them.
    possible: isFirst
      ? possibleStates(prefix, model.specify(prefix), number, sequential)
      : undefined,
    statesInOrder: statesInOrder(
      prefix,
      model.specify(prefix),
      violating.order,
      number,
      sequential,
    ),
    certainty,
  }
}

interface ViolatingPrefix {
  /** The number of returns in the shortest non-linearizable prefix. */
  readonly returns: number
  /** False if that is only suspected. */
  readonly isCertain: boolean
  /** Whether it is certain without relying on hashes. */
  readonly isExact: boolean
  /** A linearization of the earlier returns, with some pending operations. */
  readonly order: readonly number[]
}

function* firstViolation<Command, Result>(
  operations: History<Command, Result>,
  byReturn: History<Command, Result>,
  model: SequentialModel<Command, Result>,
  allLimits: SearchLimits,
  memory: Memory,
  { contradictedBy = Number.POSITIVE_INFINITY, sequential }: Known,
): Generator<number, ViolatingPrefix, void> {
  const { maxStates } = allLimits
  let order: readonly number[] = []
  let exactly = Number.POSITIVE_INFINITY
  const returnsBy = (time: number) => {
    const after = byReturn.findIndex((operation) => (operation.return as number) > time)
    return after === -1 ? byReturn.length : after
  }
  // The best guess: the prefix with this many returns should not be linearizable, and the one with one
  // fewer should be.
  let guess = returnsBy(contradictedBy)
  let guessesLeft = maxGuesses
  function* search(
    returns: number,
    effort: number,
  ): Generator<number, SearchOutcome['kind'], void> {
    // Yield, so that the previous search's memory can be freed.
    yield 0
    const prefix = prefixOf(operations, byReturn.slice(0, returns))
    const limits = { ...allLimits, maxStates: effort }
    const specification = model.specify(prefix)
    const outcome = yield* searchOrder(prefix, specification, limits, memory, 'none', sequential)
    if (outcome.kind === 'found') order = outcome.order
    if (outcome.kind === 'none') {
      guess = Math.min(returns, returnsBy(outcome.contradictedBy))
      if (memory === 'exact' || outcome.configurations === 0) exactly = returns
    }
    return outcome.kind
  }

  // The numbers of returns with which the history is linearizable, is suspected not to be, and is
  // not.
  let linearizable = 0
  let suspected = byReturn.length
  let violated = byReturn.length
  let effort = Math.min(operations.length * 8, maxStates)
  for (;;) {
    while (suspected - linearizable > 1) {
      let returns = guess < suspected ? guess : suspected - 1
      if (returns <= linearizable || guessesLeft-- <= 0) returns = (linearizable + suspected) >>> 1
      const found = yield* search(returns, effort)
      if (found === 'found') {
        linearizable = returns
      } else {
        suspected = returns
        if (found === 'none') violated = returns
      }
    }
    if (suspected === violated) break
    const found = yield* search(suspected, maxStates)
    if (found === 'none') violated = suspected
    if (found !== 'found') break
    linearizable = suspected
    suspected = violated
    effort = Math.min(effort * 8, maxStates)
  }
  const isCertain = suspected === violated
  return { returns: suspected, isCertain, isExact: exactly === suspected, order }
}

/** After this many wrong guesses, fall back to bisection. */
const maxGuesses = 6

/**
 * The history at the moment when exactly `returned`, in this order, had returned, and `last` was
 * about to.
 */
function prefixOf<Command, Result>(
  operations: History<Command, Result>,
  returned: History<Command, Result>,
  last = returned.at(-1),
): History<Command, Result> {
  const kept = new Set(returned)
  const now = last?.return as number
  // `operations` are sorted by call, so these are a prefix of them and keep their indexes.
  const called = operations.filter((operation) => operation.call <= now)
  return called.map((operation) =>
    kept.has(operation) ? operation : { ...operation, return: undefined, result: undefined },
  )
}
