import { Experiment, planOf, type Scenario } from '@quorate/core/experiments'
import { explainRun } from '@quorate/core/explanation/explain-run'
import type { Explanation } from '@quorate/core/explanation/explanation'

/** An explanation repeats its run twice, so a longer run gets one only after it has been shrunk. */
const maxUnshrunkEvents = 200_000

/** Explains the violation of a shrunk scenario. */
export function explainShrunk(scenario: Scenario, command: string): Explanation | undefined {
  const explanation = explainRun(new Experiment(planOf(scenario)).complete())
  return explanation && { ...explanation, command }
}

/** Explains the violation of a run that was not shrunk, unless the run is very long. */
export function explainUnshrunk(experiment: Experiment, command: string): Explanation | undefined {
  if (experiment.world.trace.length > maxUnshrunkEvents) return undefined
  const explanation = explainRun(experiment)
  return explanation && { ...explanation, command }
}
