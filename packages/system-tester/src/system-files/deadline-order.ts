// After a long partition, dozens of late replies overlap hundreds of other operations. The complete check tries each of
// them early, and learns only minutes of history later whether that was right. This search guesses better: an operation
// waits until a reply needs it, unless it can be overwritten and no later reply shows its effect.

import type { History } from '@quorate/properties/history'
import {
  impossible,
  type SequentialModel,
  type Specification,
} from '@quorate/properties/linearizability/model'

/** A prefix of a linearization. */
interface Prefix {
  readonly state: number
  /** The operations that have been called and are not in the prefix, by the time of their replies. */
  readonly open: readonly number[]
  /** How many operations have been called. */
  readonly called: number
}

interface Move {
  readonly operation: number
  readonly next: number
}

const maxDeadEnds = 50_000
const never = Number.MAX_SAFE_INTEGER

/**
 * Looks for a linearization, by the order of the replies. It is incomplete: `false` proves nothing.
 * @param history in the order of the calls
 */
export function findsOrderByDeadlines<Command, Result>(
  history: History<Command, Result>,
  model: SequentialModel<Command, Result>,
): boolean {
  return model
    .partition(history)
    .every(({ operations }) => new DeadlineSearch(operations, model.specify(operations)).run())
}

class DeadlineSearch {
  readonly #operations: History<unknown, unknown>
  readonly #specification: Specification
  /** By operation: the last one whose reply shows its effect, or -1. */
  readonly #lastObservers = new Map<number, number>()

  constructor(operations: History<unknown, unknown>, specification: Specification) {
    this.#operations = operations
    this.#specification = specification
  }

  run(): boolean {
    const stack: Prefix[] = [{ state: this.#specification.initial, open: [], called: 0 }]
    const seen = new Set<string>()
    while (stack.length > 0 && seen.size < this.#operations.length + maxDeadEnds) {
      const prefix = this.#withCalls(stack.pop() as Prefix)
      const { state, open, called } = prefix
      if (this.#deadlineOf(open[0]) === never) return true
      const key = `${state} ${called} ${open.join()}`
      if (seen.has(key)) continue
      seen.add(key)
      for (const { operation, next } of this.#movesAfter(prefix).toReversed())
        stack.push({ state: next, open: open.filter((other) => other !== operation), called })
    }
    return false
  }

  #deadlineOf(operation = -1): number {
    return this.#operations[operation]?.return ?? never
  }

  /** Opens each operation that was called before the earliest reply that is left. */
  #withCalls({ state, open: before, called: from }: Prefix): Prefix {
    const open = [...before]
    let called = from
    for (; (this.#operations[called]?.call ?? never) < this.#deadlineOf(open[0]); called += 1) {
      const later = open.findIndex((other) => this.#deadlineOf(other) > this.#deadlineOf(called))
      open.splice(later < 0 ? open.length : later, 0, called)
    }
    return { state, open, called }
  }

  /** The operations that may come next, with the most promising first. */
  #movesAfter({ state, open, called }: Prefix): Move[] {
    const specification = this.#specification
    const moves = open
      .map((operation) => ({ operation, next: specification.step(state, operation) }))
      .filter(({ next }) => next !== impossible)
    // A read that fits now loses nothing by being placed now.
    const read = moves.find(({ next }) => next === state)
    if (read) return [read]
    const [urgent = 0] = open
    const afterUrgent = specification.step(state, urgent)
    const rankOf = (move: Move): number => {
      if (move.operation === urgent) return 1
      const afterBoth = specification.step(move.next, urgent)
      if (afterBoth === impossible) return 3
      return afterBoth === afterUrgent && this.#lastObserverOf(move, afterUrgent) < called ? 0 : 2
    }
    return moves.sort((one, other) => rankOf(one) - rankOf(other))
  }

  /** @param overwritten a state in which the effect of the move is gone */
  #lastObserverOf({ operation, next }: Move, overwritten: number): number {
    const fits = (state: number, other: number) =>
      this.#specification.step(state, other) !== impossible
    const last =
      this.#lastObservers.get(operation) ??
      this.#operations.findLastIndex((_, other) => fits(next, other) && !fits(overwritten, other))
    this.#lastObservers.set(operation, last)
    return last
  }
}
