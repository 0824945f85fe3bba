import { expect } from 'vitest'
import { bytesOf } from './released-files.ts'

/** The parts of a run's report that every later release must reproduce. */
export interface Outcome {
  readonly verdict: string
  readonly traceHash: string
  readonly byzantine?: readonly string[] | undefined
}

/** What a release gave for a stored file. */
export interface FileOutcome extends Outcome {
  readonly file: string
  readonly exitCode: number
}

/** Reads a stored list of the results that a release gave. */
export function recordedIn<T>(file: string): T[] {
  return JSON.parse(bytesOf(file).toString())
}

const genericStrategy = /=(silent|delayed|twins|corrupting|lying)(:|@|$)/

/** An attack may be renamed, so only its node is compared. The trace hash shows whether it is the same attack. */
function comparable({ verdict, traceHash, byzantine = [] }: Outcome): Outcome {
  const strategies = byzantine.map((spec) =>
    genericStrategy.test(spec) ? spec : spec.replace(/=.*/, '=attack'),
  )
  return { verdict, traceHash, byzantine: strategies }
}

export function expectSameRun(actual: Outcome, recorded: Outcome): void {
  expect(comparable(actual)).toEqual(comparable(recorded))
}
