import type { Operation } from '@quorate/properties/history'
import {
  type Contradiction,
  fewestOperations,
  unlessModelThrows,
} from '@quorate/properties/linearizability/fewest-operations'
import { decideLinearizability } from '@quorate/properties/linearizability/linearizability'
import type { SequentialModel } from '@quorate/properties/linearizability/model'
import type { ShortestViolation } from '@quorate/properties/linearizability/shortest-violation'
import type { ExplainedOperation } from './explanation.ts'

/** An operation in words. Its call and its return may be on any scale. */
export type WordedOperation = Omit<ExplainedOperation, 'isWrong'>

/** A client history, and what an explanation needs to know about it. */
export interface ExplainedHistory<Command, Result, O extends Operation<Command, Result>> {
  readonly operations: readonly O[]
  /** The operations that were refused, and so count as never made. */
  readonly refused?: readonly O[]
  readonly model: SequentialModel<Command, Result>
  wordsOf(operation: O): WordedOperation
  /** The result that the model would have given, if there is one. */
  expectedResult?(violation: ShortestViolation<Command, Result>): Result | undefined
  /** What the model would have answered, such as `the model gives 14`. */
  expectedText?(violation: ShortestViolation<Command, Result>): string | undefined
}

/** The operations that contradict linearizability. */
export interface OperationEvidence<O> {
  /** The clause that says how. */
  readonly because: string
  readonly operations: readonly ExplainedOperation[]
  /** The same operations as they were given. */
  readonly given: readonly O[]
}

/** Only the latest refused operations are tried as the source of a wrong result. */
const maxRefusedTried = 50

/** @returns undefined if the history is linearizable, or too hard to check */
export function linearizabilityEvidence<Command, Result, O extends Operation<Command, Result>>(
  history: ExplainedHistory<Command, Result, O>,
): OperationEvidence<O> | undefined {
  const found = fewestOperations(history.operations, history.model, history.expectedResult)
  if (!found) return undefined
  const source = refusedSource(history, found)
  const given = [...found.operations.map((one) => one.given), ...(source ? [source] : [])]
  const worded = given.map((operation, i): WordedOperation => {
    const words = history.wordsOf(operation)
    if (!found.operations[i]?.isPending || words.outcome !== 'ok') return words
    const { result: _, return: _end, returnMicros: _micros, ...pending } = words
    return { ...pending, outcome: 'unknown' }
  })
  const wrong = given.indexOf(found.wrong)
  const { client, request, result } = worded[wrong] as WordedOperation
  const expected = unlessModelThrows(() =>
    history.expectedText?.(found.violation as ShortestViolation<Command, Result>),
  )
  const reason = source
    ? `, although the ${worded.at(-1)?.request} of ${worded.at(-1)?.client} was refused`
    : given.length === 1
      ? `, but ${expected ?? 'no request explains that result'}`
      : `, which no order of these ${given.length} operations explains${expected ? ` (${expected})` : ''}`
  const because = `${client} sent ${request} and got ${result}${reason}`
  return { because, operations: positioned(worded, wrong), given }
}

/** A refused operation that would explain the wrong result if it had taken effect. */
function refusedSource<Command, Result, O extends Operation<Command, Result>>(
  { refused = [], model }: ExplainedHistory<Command, Result, O>,
  { operations, wrong }: Contradiction<O>,
): O | undefined {
  const pending = (one: O) => ({ ...one, return: undefined, result: undefined })
  const kept = operations.map(({ given, isPending }) => (isPending ? pending(given) : given))
  return refused
    .filter(({ call }) => call <= (wrong.return ?? 0))
    .slice(-maxRefusedTried)
    .findLast((one) => {
      const history = [...kept, pending(one)].sort((left, right) => left.call - right.call)
      const found = unlessModelThrows(() =>
        decideLinearizability(history, model, { maxStates: 20_000 }),
      )
      return found?.verdict === 'linearizable'
    })
}

/**
 * Sorts operations by their calls, and numbers the calls and returns from 0. At equal times a call comes first,
 * since such operations count as concurrent, unless they are of one client.
 * @param wrong the index of the operation whose result is wrong
 */
export function positioned(
  operations: readonly WordedOperation[],
  wrong: number,
): ExplainedOperation[] {
  const follows = (operation: WordedOperation) =>
    operations.some(
      (one) =>
        one !== operation && one.client === operation.client && one.return === operation.call,
    )
  const points = operations
    .flatMap((one, index) => [
      { index, at: one.call, rank: follows(one) && one.return !== one.call ? 2 : 0, isCall: true },
      ...(one.return === undefined ? [] : [{ index, at: one.return, rank: 1, isCall: false }]),
    ])
    .sort((left, right) => left.at - right.at || left.rank - right.rank)
  const positionOf = (index: number, isCall: boolean) =>
    points.findIndex((point) => point.index === index && point.isCall === isCall)
  return operations
    .map((one, index) => ({
      ...one,
      call: positionOf(index, true),
      ...(one.return !== undefined && { return: positionOf(index, false) }),
      ...(index === wrong && { isWrong: true as const }),
    }))
    .sort((left, right) => left.call - right.call)
}
