import type { Ended } from '@quorate/jobs/job'
import type { ExplorationResult, LivenessResult } from '@quorate/model-checker'

/** The outcome of the search of one world. */
export interface Searched extends Ended {
  readonly result: ExplorationResult
  /** One for each goal, up to the first that is violated. Empty if the search did not see all states. */
  readonly liveness: readonly LivenessResult[]
}
