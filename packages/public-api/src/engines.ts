/**
 * The subcommands of `quorate` as functions, for Node.js. Each function returns what its subcommand prints with
 * `--json`.
 * @module quorate/engines
 */

export { compare } from '@quorate/comparison/compare/compare'
export type { ComparisonOptions } from '@quorate/comparison/compare/comparison-options'
export { type IncentivesOptions, incentives } from '@quorate/incentives/job/incentives'
export type { IncentivesReport } from '@quorate/incentives/job/incentives-report'
export type { PaceReport } from '@quorate/incentives/job/pace-report'
export type {
  Chance,
  PaymentsReport,
  ReversalChances,
} from '@quorate/incentives/job/payments-report'
export type { ChainViolation } from '@quorate/incentives/job/violations'
export type { JobOptions } from '@quorate/jobs/job'
export { UsageError } from '@quorate/primitives/usage-error'
export { check } from '@quorate/protocol-checker/check'
export type { CheckOptions } from '@quorate/protocol-checker/check-options'
export type { CheckReport } from '@quorate/protocol-checker/check-report'
export type { Explanation } from '@quorate/reports/explanation/explanation'
export { ScenarioError } from '@quorate/simulator/experiments'
export { type RunOptions, type RunResult, run } from '@quorate/simulator/run/run'
export { type SweepOptions, type SweepResult, sweep } from '@quorate/simulator/sweep/sweep'
export { test } from '@quorate/system-tester/job/test'
export type { TestResult } from '@quorate/system-tester/job/test-document'
export type { TestOptions } from '@quorate/system-tester/job/test-options'
export type {
  UserWorkload,
  WorkloadOperation,
  WorkloadRequest,
  WorkloadViolation,
} from '@quorate/system-tester/job/user-workload'
export { assertHeld } from './assert-held.ts'
