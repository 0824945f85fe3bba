import { Recorder, type Recording } from '@quorate/lab-recorder'
import { planOf, type Scenario } from '@quorate/simulator/experiments'

/** Records a whole run. */
export function recordRun(scenario: Scenario): Recording {
  const recorder = new Recorder(planOf(scenario))
  while (!recorder.advance(10_000));
  return recorder.takeWindow()
}
