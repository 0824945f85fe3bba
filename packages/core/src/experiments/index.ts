export {
  campaignRun,
  campaignScenario,
  campaignVariants,
  type Hunt,
  hunt,
  storeVariants,
} from './campaign.ts'
export {
  type Compared,
  type Comparison,
  type ComparisonSettings,
  checkComparison,
  compared,
  defaultComparison,
} from './comparison/comparison.ts'
export * from './deprecated.ts'
export { withDrawnSettings } from './drawn-settings.ts'
export { type EventNames, eventNamesOf } from './event-names.ts'
export { Experiment, type ExperimentOptions } from './experiment.ts'
export { rememberSource } from './network-source.ts'
export { type Plan, planOf } from './plan.ts'
export {
  byteCount,
  formatInteger,
  formatNumber,
  pluralize,
  timeSpan,
  wallTime,
} from './quantity.ts'
export { replayCommand, shellWord } from './replay-command.ts'
export type { ChainReport, PropertyReport, RunReport, Verdict } from './report.ts'
export { reproductions } from './reproduction/index.ts'
export type { Effort, Reproduction, Row } from './reproduction/reproduction.ts'
export { triggersOf } from './run-triggers.ts'
export { type Scenario, ScenarioError, scenarioSchema } from './scenario.ts'
export { scenarioFrom } from './scenario-shape.ts'
export { type RunSize, sizeText } from './shrinking/run-size.ts'
export { Shrinking, type ShrinkOptions, type Shrunk, shrink } from './shrinking/shrinking.ts'
export * from './sweep/index.ts'
export {
  decodeTraceFile,
  encodeTraceFile,
  type RecordedRun,
  readTraceFile,
  traceFilePieces,
} from './trace-file.ts'
export type { TraceSource } from './trace-source.ts'
