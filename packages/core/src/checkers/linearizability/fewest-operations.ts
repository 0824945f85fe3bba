import { minimize } from '../../shrinking/delta-debugging.ts'
import type { Operation } from '../history.ts'
import { checkLinearizability, decideLinearizability } from './linearizability.ts'
import type { SequentialModel } from './model.ts'
import type { ShortestViolation } from './shortest-violation.ts'

/** A few operations of a history that are not linearizable by themselves. */
export interface Contradiction<O extends Operation<unknown, unknown>> {
  /** In the order of their calls. One that returned after the wrong one is pending here. */
  readonly operations: readonly { readonly given: O; readonly isPending: boolean }[]
  /** The first operation whose result no order explains. */
  readonly wrong: O
  /** The checker's finding on these operations alone. */
  readonly violation: ShortestViolation<O['command'], NonNullable<O['result']>>
}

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
 * @returns undefined if the history is linearizable, or too hard to check
 */
export function fewestOperations<Command, Result, O extends Operation<Command, Result>>(
  history: readonly O[],
  model: SequentialModel<Command, Result>,
): Contradiction<O> | undefined {
  const found = checkLinearizability(history, model, limits)
  if (found.verdict !== 'violated') return undefined
  const { client, call, command, return: end = 0 } = found.unplaced
  const wrong = history.find(
    (one) => one.client === client && one.call === call && one.command === command,
  ) as O
  const part = model.partition(history).find(({ operations }) => operations.includes(wrong))
  // The latest come first, because delta debugging removes from the end.
  const others = ((part?.operations ?? history) as readonly O[])
    .filter((one) => one !== wrong && one.call <= end)
    .sort((left, right) => right.call - left.call)
  const returned = new Set(others.filter((one) => (one.return ?? Infinity) <= end))
  const historyOf = (kept: readonly O[], completed: ReadonlySet<O>) =>
    kept
      .map((one) => (completed.has(one) ? one : { ...one, return: undefined, result: undefined }))
      .sort((left, right) => left.call - right.call)
  const verdictOn = (kept: readonly O[], completed: ReadonlySet<O>) =>
    decideLinearizability(historyOf(kept, completed), model, trialLimits).verdict
  const { kept: conflicting } = minimize(
    [...returned],
    (some) => verdictOn([wrong, ...others], new Set([wrong, ...some])) === 'violated',
    { maxTests },
  )
  const { kept: supporting } = minimize(
    others.filter((one) => !conflicting.includes(one)),
    (some) => verdictOn([wrong, ...conflicting, ...some], returned) === 'linearizable',
    { maxTests },
  )
  // The result of a supporting operation may make a conflicting one needless.
  const { kept: needed } = minimize(
    [...supporting, ...conflicting],
    (some) =>
      verdictOn([wrong, ...some], returned) === 'linearizable' &&
      verdictOn(
        [wrong, ...others],
        new Set([wrong, ...some.filter((one) => returned.has(one))]),
      ) === 'violated',
    { maxTests },
  )
  const kept = [wrong, ...needed]
  const completed = new Set([wrong, ...returned])
  const violation = checkLinearizability(historyOf(kept, completed), model, limits)
  if (violation.verdict !== 'violated') return undefined
  const operations = kept
    .sort((left, right) => left.call - right.call)
    .map((given) => ({ given, isPending: !completed.has(given) }))
  return { operations, wrong, violation } as Contradiction<O>
}
