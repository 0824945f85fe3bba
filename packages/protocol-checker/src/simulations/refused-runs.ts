import type { ScenarioError } from '@quorate/simulator/experiments'
import { InconsistentParameters } from '@quorate/simulator/experiments/scenario/scenario'

/** The runs that could not start, for example because a parameter was out of range on their network. */
export interface RefusedRuns {
  readonly runs: number
  /** How many of them the protocol's `checkParameters` refused. */
  readonly onPurpose: number
  /** The first reason that did not come from `checkParameters`, or else the first of all. */
  readonly because: string
}

export function refusedRun(error: ScenarioError): RefusedRuns {
  const onPurpose = error instanceof InconsistentParameters ? 1 : 0
  return { runs: 1, onPurpose, because: error.message }
}

export function addRefusals(earlier: RefusedRuns | undefined, later: RefusedRuns): RefusedRuns {
  if (!earlier) return later
  const isFirstMistake = earlier.onPurpose === earlier.runs && later.onPurpose < later.runs
  return {
    runs: earlier.runs + later.runs,
    onPurpose: earlier.onPurpose + later.onPurpose,
    because: isFirstMistake ? later.because : earlier.because,
  }
}
