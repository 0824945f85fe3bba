/** The FLP impossibility result, demonstrated on a protocol's own code. */
export { FlpDemonstration } from './demonstration.ts'
export type {
  CoinReport,
  FlpReport,
  InitialReport,
  ScheduleReport,
  StageReport,
  StepsToDecide,
} from './report.ts'
export { flpSettings } from './settings.ts'
