export { type RunRow, rowFrom, sweepRun } from './run-row.ts'
export { type ShrunkRow, shrunkRowFrom, shrunkRun } from './shrunk-row.ts'
export {
  defaultSeeds,
  fieldName,
  type Sweep,
  SweepPlan,
  scenarioName,
  seedsText,
  sweepFrom,
  valueText,
} from './sweep.ts'
export {
  type CrashedRun,
  type FailureReport,
  hasFailed,
  listedFailures,
  type MeasureName,
  type PointReport,
  type SweepReport,
  sweepReport,
} from './sweep-report.ts'
