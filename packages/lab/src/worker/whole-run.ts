import { Recorder, type Recording } from '@quorate/lab-recorder'
import { Experiment, planOf, type RunReport } from '@quorate/simulator/experiments'
import { scenarioOf, settingsOf } from '../scenario-address.ts'

/** The report on the run of a lab address. */
export function reportOf(address: string): RunReport {
  return new Experiment(planOf(scenarioOf(settingsOf(address)))).complete().report(0)
}

/** The first window of the run of a lab address, which is all of a short run. */
export function recordingOf(address: string): Recording {
  const recorder = new Recorder(planOf(scenarioOf(settingsOf(address))))
  while (!recorder.advance(10_000));
  return recorder.takeWindow()
}
