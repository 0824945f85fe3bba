import { pluralize } from '@quorate/primitives/quantity'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { isOk, type Operation, operationsOf } from '../../history/operations.ts'
import { missingFinalRead, propertyResult, type Violation } from '../../history/properties.ts'
import type { HistoryEvent, Invocation, Workload, WorkloadResult } from '../../messages/workload.ts'
import { call, integer } from './replies.ts'

const read: Invocation = { f: 'read', value: null }

export const gCounter = counter('g-counter', 'replicate a counter that only grows', 0)
export const pnCounter = counter('pn-counter', 'replicate a counter that grows and shrinks', -5)

function counter(name: string, summary: string, minDelta: number): Workload {
  return {
    name,
    summary,
    readOnly: ['read'],
    generator: (_, random) => () => {
      // Maelstrom draws the same operations for both counters, and drops the deltas that do not fit.
      for (;;) {
        if (random.bernoulli(0.5)) return read
        const delta = random.below(10) - 5
        if (delta >= minDelta) return { f: 'add', value: delta }
      }
    },
    finalInvocations: () => [read],
    client: () =>
      function* ({ f, value }) {
        if (f === 'read') return (yield* call({ type: 'read' }, { value: integer })).value
        yield* call({ type: 'add', delta: value }, {})
        return value
      },
    check: checkCounter,
  }
}

/** A violation shows the adds only if there are at most this many. */
const maxAddsShown = 4

function checkCounter(history: readonly HistoryEvent[]): WorkloadResult {
  const operations = operationsOf(history)
  const adds = operations.filter(({ completion: { f, type } }) => f === 'add' && type !== 'fail')
  const deltaOf = ({ invocation }: Operation) => invocation.value as number
  const sum = adds.filter(isOk).reduce((total, add) => total + deltaOf(add), 0)
  const unknown = adds.filter((add) => !isOk(add)).map(deltaOf)
  const isSubsetSum = subsetSums(unknown)
  const finalReads = operations.filter((one) => one.invocation.isFinal && isOk(one))
  const wrong = finalReads.find(({ completion }) => !isSubsetSum(Number(completion.value) - sum))
  let violation: Violation | undefined
  if (wrong) {
    const { node, value } = wrong.completion
    const rest =
      unknown.length === 0
        ? ''
        : `, and the ${pluralize(unknown.length, 'add')} with an unknown outcome cannot make up the difference`
    violation = {
      detail: `the final read of ${node} returned ${value as number}, but the acknowledged adds sum to ${sum}${rest}`,
      operations: adds.length <= maxAddsShown ? [...adds, wrong] : [wrong],
    }
  }
  const name = 'final reads return the sum of the adds'
  // Until an add changes the counter, a node that always answers 0 is right.
  const hasChanged = adds.some((add) => isOk(add) && deltaOf(add) !== 0)
  const checked = hasChanged
    ? examined(finalReads.length, 'final read')
    : examined(0, 'acknowledged change')
  return {
    properties: [propertyResult(name, checked, violation, missingFinalRead(operations))],
    details: {
      acknowledgedSum: sum,
      unknownAdds: unknown.length,
      finalReads: finalReads.map(({ completion }) => Number(completion.value)),
    },
  }
}

/** Makes a function that says whether some of the deltas sum to a number. */
function subsetSums(deltas: readonly number[]): (sum: number) => boolean {
  // Bit i stands for the sum `lowest + i`. Leaving out a negative delta is like adding its magnitude.
  let bits = 1n
  let lowest = 0
  for (const delta of deltas) {
    bits |= bits << BigInt(Math.abs(delta))
    lowest += Math.min(delta, 0)
  }
  return (sum) =>
    Number.isSafeInteger(sum) && sum >= lowest && ((bits >> BigInt(sum - lowest)) & 1n) === 1n
}
