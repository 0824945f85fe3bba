export { sizeText } from '../shrinking/run-size.ts'
export { Shrinking, type ShrinkOptions, type Shrunk, shrink } from '../shrinking/shrinking.ts'
export {
  campaignRun,
  campaignScenario,
  campaignVariants,
  hunt,
  storeVariants,
} from './campaign.ts'
export { Experiment, type ExperimentOptions } from './experiment.ts'
export type { Plan } from './plan/plan.ts'
export { planOf } from './plan/plan-of.ts'
export { triggersOf } from './plan/run-triggers.ts'
export type { ChainReport, PropertyReport, RunReport, Verdict } from './report.ts'
export { withDrawnSettings } from './scenario/drawn-settings.ts'
export { rememberSource } from './scenario/network-source.ts'
export { replayCommand } from './scenario/replay-command.ts'
export { type Scenario, ScenarioError, scenarioFrom, scenarioSchema } from './scenario/scenario.ts'
export { type EventNames, eventNamesOf } from './trace-file/event-names.ts'
export {
  decodeTraceFile,
  encodeTraceFile,
  type RecordedRun,
  readTraceFile,
  traceFilePieces,
} from './trace-file/trace-file.ts'
export type { TraceSource } from './trace-file/trace-source.ts'
