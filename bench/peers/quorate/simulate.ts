/** Simulates one run, with this checkout's core or the release's. Usage: simulate SCENARIO_AS_JSON */
import { Experiment, planOf } from '@quorate/core/experiments'
import { printMeasurement } from '../measurement.ts'

printMeasurement('process', () => {
  const experiment = new Experiment(planOf(JSON.parse(process.argv[2] as string)))
  // In slices, as `quorate run` does.
  while (!experiment.advance(20_000));
  const { verdict, metrics, traceHash } = experiment.report(0)
  return `${verdict}, ${metrics.decisions} decisions, trace ${traceHash}`
})
