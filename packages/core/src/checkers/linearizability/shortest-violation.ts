import type { History, Operation } from '../history.ts'
import type { SearchLimits, SearchOutcome } from './backtracking.ts'
import type { SequentialClients } from './client-order.ts'
import type { SequentialModel } from './model.ts'
import { type PossibleStates, possibleStates, statesInOrder } from './possible-states.ts'
import { searchOrder } from './search.ts'
import { defaultHashBits, type Memory } from './visited-configurations.ts'

export interface ShortestViolation<Command, Result> {
  /** With the return of this operation the history stops being linearizable. */
  readonly unplaced: Operation<Command, Result>
  /**
   * Whether it certainly is the first such operation. Otherwise it may be a later one: the limits
   * ended the search.
   */
  readonly isFirst: boolean
  /**
   * An order of operations that explains all returns before that one. Those that returned later, and
   * `unplaced` itself, are open in it.
   */
  readonly longestOrder: readonly Operation<Command, Result>[]
  /**
   * The states in which the object may have been while `unplaced` was under way, if all that returned
   * before are to be explained. Undefined: there are too many orders to go through, or `unplaced` may
   * not be the first.
   */
  readonly possible: PossibleStates | undefined
  /** The same in `longestOrder` alone. */
  readonly statesInOrder: readonly string[]
  readonly certainty: Certainty
}

/** How certain it is that there is no order. */
export type Certainty =
  | { readonly kind: 'exact' }
  /**
   * Configurations were told apart by 64-bit hashes. `oddsOfCollision`: that two different ones had
   * the same hash.
   */
  | { readonly kind: 'by hash'; readonly oddsOfCollision: number }

/** An upper bound of the odds that two of this many different states have the same hash. */
export function oddsOfCollision(states: number, hashBits = defaultHashBits): number {
  return Math.min(1, (states * states) / 2 / 2 ** hashBits)
}

/** What is known of a history without an order. */
interface Known {
  /** About when the last order was lost. */
  readonly contradictedBy?: number
  /** The clients whose order counts at equal times. */
  readonly sequential?: SequentialClients
}

/**
 * Finds the first return with which a history stops being linearizable. Operations that had been
 * called by then but had not returned count as open. Bisection finds the place, since nothing that
 * follows repairs a violation. It begins where the last search failed, which is usually the place.
 *
 * Finding an order is usually quick; finding that there is none may take all the effort allowed. So
 * the bisection gives each search little effort, and takes one without a result for a violation.
 * Only the place found in this way is checked with full effort. If that is still not enough, the
 * place is returned unchecked.
 *
 * A search with an exact memory then confirms that the history up to this place has no order, and
 * so that the whole has none. Returns undefined if that search finds one.
 *
 * `operations` are sorted by call and not linearizable, as a search with `memory` found after
 * `states` states.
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
  const place = yield* firstViolation(operations, byReturn, model, limits, memory, known)
  const unplaced = byReturn[place.returns - 1] as Operation<Command, Result>
  const prefix = prefixOf(operations, byReturn.slice(0, place.returns))
  const exact = place.isExact
    ? 'none'
    : (yield* searchOrder(prefix, model.specify(prefix), limits, 'exact', 'none', sequential)).kind
  if (exact === 'found') return undefined
  const isFirst = exact === 'none' || place.isCertain
  const before = prefixOf(operations, byReturn.slice(0, place.returns - 1), unplaced)
  const number = operations.indexOf(unplaced)
  const certainty: Certainty =
    exact === 'none' || memory === 'exact'
      ? { kind: 'exact' }
      : { kind: 'by hash', oddsOfCollision: oddsOfCollision(states, limits.hashBits) }
  return {
    unplaced,
    isFirst,
    longestOrder: place.order.map((index) => before[index] as Operation<Command, Result>),
    // If some order may contain the operation after all, nothing can be said about every order.
    possible: isFirst
      ? possibleStates(prefix, model.specify(prefix), number, sequential)
      : undefined,
    statesInOrder: statesInOrder(prefix, model.specify(prefix), place.order, number, sequential),
    certainty,
  }
}

interface Place {
  /** How many returns there are when the history stops being linearizable. */
  readonly returns: number
  /** False if that is only suspected. */
  readonly isCertain: boolean
  /** Whether it is certain without relying on hashes. */
  readonly isExact: boolean
  /** An order of what returned before, and of some open operations. */
  readonly order: readonly number[]
}

function* firstViolation<Command, Result>(
  operations: History<Command, Result>,
  byReturn: History<Command, Result>,
  model: SequentialModel<Command, Result>,
  allLimits: SearchLimits,
  memory: Memory,
  { contradictedBy = Number.POSITIVE_INFINITY, sequential }: Known,
): Generator<number, Place, void> {
  const { maxStates } = allLimits
  let order: readonly number[] = []
  let exactly = Number.POSITIVE_INFINITY
  const returnsBy = (time: number) => {
    const after = byReturn.findIndex((operation) => (operation.return as number) > time)
    return after === -1 ? byReturn.length : after
  }
  // The likely place: with this many returns there should be no order, and with one less there
  // should be one.
  let guess = returnsBy(contradictedBy)
  let guessesLeft = maxGuesses
  function* search(
    returns: number,
    effort: number,
  ): Generator<number, SearchOutcome['kind'], void> {
    // A pause, in which the memory of the search before can be freed.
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

/** After this many guesses that did not find the place, the range is halved instead. */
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
  // `operations` are sorted by call, so these are the first of them and keep their numbers.
  const called = operations.filter((operation) => operation.call <= now)
  return called.map((operation) =>
    kept.has(operation) ? operation : { ...operation, return: undefined, result: undefined },
  )
}
