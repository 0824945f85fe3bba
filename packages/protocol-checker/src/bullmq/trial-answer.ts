import {
  decodeCounterexample,
  type ExploredViolation,
  encodeCounterexample,
  replayCounterexample,
} from '@quorate/model-checker'
import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import { UsageError } from '@quorate/primitives/usage-error'
import { faultWords } from '@quorate/protocol-api/system-model/declared-faults'
import { count, text } from '@quorate/simulator/sweep-rows/row-shape'
import { linesNeverRunShape } from '@quorate/user-code/loader/lines-never-run'
import { version } from '@quorate/user-code/version'
import type { TrialResult, TrialTask } from '../trial-task.ts'

type Fields = { readonly [name: string]: JsonShape }

const flag: JsonShape = { type: 'boolean' }
const list = (items: JsonShape): JsonShape => ({ type: 'array', items })
const record = (required: Fields, optional: Fields = {}): JsonShape => ({
  type: 'object',
  required: Object.keys(required),
  properties: { ...required, ...optional },
})

const resultShape = record(
  {
    verdict: { enum: ['violated', 'inconclusive'] },
    uniqueStates: count,
    generatedStates: count,
    depth: count,
    complete: flag,
    certainty: record({ kind: { enum: ['sampled'] }, seed: count, walks: count, steps: count }),
    bounds: record({}, { depth: count, states: count }),
    nodeStates: count,
    envelopes: count,
    runs: count,
    sometimes: list(record({ property: text }, { depth: count })),
    evidence: list(record({ name: text, reached: flag })),
    healedStates: count,
    neededNodes: list(list(count)),
    isStall: flag,
    isSaturated: flag,
  },
  {
    draws: list({ type: 'number' }),
    faults: list({ enum: Object.keys(faultWords) }),
    messageKinds: list(text),
    commandKinds: list(text),
    hasDecided: flag,
    hasChangedState: flag,
    examined: { type: 'object', additionalProperties: record({ count, text }) },
    violation: record(
      { property: text, message: text, nodes: list(count), path: list({ type: 'object' }) },
      { foundAfter: count },
    ),
  },
)

const answerShape = record({ result: resultShape }, { linesNeverRun: linesNeverRunShape })

/**
 * Checks that a worker's answer is a result of this trial, and replays its violation.
 * @throws UsageError if it is not, or if the worker reports an error that the user has to correct
 */
export function trialResultFrom(answer: unknown, task: TrialTask): TrialResult {
  const { usageError } = (answer ?? {}) as { readonly usageError?: unknown }
  if (typeof usageError === 'string') throw new UsageError(usageError)
  try {
    checkShape(answer, answerShape, 'the answer')
    const { result, linesNeverRun } = answer as TrialResult
    const { certainty, complete, violation } = result
    if (complete || certainty.kind !== 'sampled' || certainty.seed !== task.seed)
      throw new RangeError('it is the result of another search')
    if (violation) confirm(violation, task)
    return { result, ...(linesNeverRun && { linesNeverRun }) }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new UsageError(
      `a worker sent an invalid result: ${error.message}; let only quorate write to this Redis server`,
    )
  }
}

/** Goes through the text of a counterexample file, whose decoder checks each step. */
function confirm({ path, ...violation }: ExploredViolation, { protocol, world }: TrialTask): void {
  const file = encodeCounterexample({
    ...violation,
    quorate: version,
    protocol,
    world: world as never,
    steps: path,
  })
  if (!replayCounterexample(decodeCounterexample(file)).broken)
    throw new RangeError(`its steps do not violate '${violation.property}'`)
}
