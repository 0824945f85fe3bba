import { planOf, type Scenario } from '@quorate/core/experiments'
import { Recorder, type Recording } from '@quorate/core/recording'

/** Records a whole run. */
export function recordRun(scenario: Scenario): Recording {
  const recorder = new Recorder(planOf(scenario))
  while (!recorder.advance(10_000));
  return recorder.takeWindow()
}
