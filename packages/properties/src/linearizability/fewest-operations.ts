import { minimize } from '@quorate/primitives/delta-debugging'
import { protocolErrorText } from '@quorate/protocol-api'
import type { Operation } from '../history.ts'
import {
  checkLinearizability,
  decideLinearizability,
  type LinearizabilityLimits,
} from './linearizability.ts'
import type { SequentialModel } from './model.ts'
import { ModelError } from './sequential-model.ts'
import type { ShortestViolation } from './shortest-violation.ts'
import { namesItsCause } from './wrapped-errors.ts'

/** A few operations of a history that are not linearizable by themselves. */
export interface Contradiction<O extends Operation<unknown, unknown>> {
  /** In the order of their calls. One that returned after the wrong one is pending here. */
  readonly operations: readonly { readonly given: O; readonly isPending: boolean }[]
  /** The first operation whose result no order explains. */
  readonly wrong: O
  /** The checker's finding on these operations alone. */
  readonly violation: ShortestViolation<O['command'], NonNullable<O['result']>>
}

type ExpectedResult<Command, Result> = (
  violation: ShortestViolation<Command, Result>,
) => Result | undefined

/** Each pending operation doubles the orders to try, so a search that takes longer counts as undecided. */
const trialLimits = { maxStates: 20_000 }
const limits = { maxStates: 2_000_000 }
const maxTests = 400

/**
 * Finds the fewest operations that contradict linearizability.
 *
 * Merely dropping operations would find false reasons: a read alone is never linearizable without its write. So it
 * first finds the results that conflict even if every other operation may take effect at any later time, or never.
 * It then adds the operations without which the results before the wrong one could not be explained.
 * @param expectedOf the model's result in place of the wrong one. If given, the operations also suffice to compute a
 *   result that is right in the whole history: a balance then comes with all the deposits that make it up.
 * @returns undefined if the history is linearizable, or too hard to check
 */
export function fewestOperations<Command, Result, O extends Operation<Command, Result>>(
  history: readonly O[],
  model: SequentialModel<Command, Result>,
  expectedOf?: ExpectedResult<Command, Result>,
): Contradiction<O> | undefined {
  const found = unlessModelThrows(() => checkLinearizability(history, model, limits))
  if (found?.verdict !== 'violated') return undefined
  const { client, call, command, return: end = 0 } = found.unplaced
  const wrong = history.find(
    (one) => one.client === client && one.call === call && one.command === command,
  ) as O
  const part = model.partition(history).find(({ operations }) => operations.includes(wrong))
  // The latest come first, because delta debugging removes from the end.
  const others = ((part?.operations ?? history) as readonly O[])
    .filter((one) => one !== wrong && one.call <= end)
    .sort((left, right) => right.call - left.call)
  const trials = new Trials(model, wrong, others)
  const needed = trials.contradicting()
  const kept = [wrong, ...needed, ...trials.sources(needed, expectedOf)]
  const violation = trials.violationIn(kept, limits)
  if (!violation) return undefined
  const operations = kept
    .sort((left, right) => left.call - right.call)
    .map((given) => ({ given, isPending: !trials.completed.has(given) }))
  return { operations, wrong, violation } as Contradiction<O>
}

/** Checks parts of a history that ends with a wrong result. */
class Trials<Command, Result, O extends Operation<Command, Result>> {
  /** The wrong operation, and those that returned before it. */
  readonly completed: ReadonlySet<O>
  readonly #returned: ReadonlySet<O>
  readonly #model: SequentialModel<Command, Result>
  readonly #wrong: O
  readonly #others: readonly O[]

  constructor(model: SequentialModel<Command, Result>, wrong: O, others: readonly O[]) {
    this.#model = model
    this.#wrong = wrong
    this.#others = others
    this.#returned = new Set(
      others.filter((one) => (one.return ?? Infinity) <= (wrong.return ?? 0)),
    )
    this.completed = new Set([wrong, ...this.#returned])
  }

  /** The operations that conflict with the wrong one, and those that their own results need. */
  contradicting(): readonly O[] {
    const [wrong, others, returned] = [this.#wrong, this.#others, this.#returned]
    const conflicts = (some: readonly O[]) =>
      this.#verdictOn(
        [wrong, ...others],
        new Set([wrong, ...some.filter((one) => returned.has(one))]),
      ) === 'violated'
    const conflicting = fewest([...returned], conflicts)
    const supporting = fewest(
      others.filter((one) => !conflicting.includes(one)),
      (some) => this.#explainEachOther([...conflicting, ...some]),
    )
    // The result of a supporting operation may make a conflicting one needless.
    return fewest(
      [...supporting, ...conflicting],
      (some) => this.#explainEachOther(some) && conflicts(some),
    )
  }

  /** The further operations that a reader needs, to see where the right result or the wrong one comes from. */
  sources(
    needed: readonly O[],
    expectedOf: ExpectedResult<Command, Result> | undefined,
  ): readonly O[] {
    const wrong = this.#wrong
    const rest = this.#others.filter((one) => !needed.includes(one))
    const expectsRightResult = (some: readonly O[]) => {
      const violation = this.violationIn([wrong, ...needed, ...some], trialLimits)
      if (violation?.unplaced.call !== wrong.call) return false
      const result = unlessModelThrows(() => expectedOf?.(violation))
      if (result === undefined) return true
      const corrected = { ...wrong, result }
      return (
        this.#verdictOn([corrected, ...this.#others], new Set([corrected, ...this.#returned])) !==
        'violated'
      )
    }
    if (!expectsRightResult([]) && expectsRightResult(rest)) return fewest(rest, expectsRightResult)
    if (needed.length > 0) return []
    // A result that seems to come from nowhere may be that of an operation which took effect twice.
    const repeated = rest
      .slice(0, maxTests)
      .find(
        (one) =>
          this.#explainEachOther([one]) &&
          this.#verdictOn([wrong, one, { ...one }], this.completed) === 'linearizable',
      )
    return repeated ? [repeated] : []
  }

  violationIn(kept: readonly O[], bounds: LinearizabilityLimits) {
    const found = unlessModelThrows(() =>
      checkLinearizability(historyOf(kept, this.completed), this.#model, bounds),
    )
    return found?.verdict === 'violated' ? found : undefined
  }

  /** Whether these operations are linearizable if the wrong one may have any result. */
  #explainEachOther(some: readonly O[]): boolean {
    return this.#verdictOn([this.#wrong, ...some], this.#returned) === 'linearizable'
  }

  #verdictOn(kept: readonly O[], completed: ReadonlySet<O>) {
    return unlessModelThrows(() =>
      decideLinearizability(historyOf(kept, completed), this.#model, trialLimits),
    )?.verdict
  }
}

/** A history in which all operations but the completed ones are pending. */
function historyOf<O extends Operation<unknown, unknown>>(
  kept: readonly O[],
  completed: ReadonlySet<O>,
): O[] {
  return kept
    .map((one) => (completed.has(one) ? one : { ...one, return: undefined, result: undefined }))
    .sort((left, right) => left.call - right.call)
}

function fewest<O>(
  operations: readonly O[],
  suffice: (some: readonly O[]) => boolean,
): readonly O[] {
  return minimize(operations, suffice, { maxTests }).kept
}

/** A user's model may rely on an operation that a trial leaves out, such as the one that opens an account. */
export function unlessModelThrows<T>(trial: () => T): T | undefined {
  try {
    return trial()
  } catch (error) {
    if (error instanceof ModelError || namesItsCause(error)) return undefined
    // A model that implements `SequentialModel` itself is not wrapped, so only the stack shows whose error it is.
    if (protocolErrorText(error) !== undefined) return undefined
    throw error
  }
}
