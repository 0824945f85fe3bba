/**
 * The subcommands of `quorate` as functions, for Node.js. Each function returns what its subcommand prints with
 * `--json`.
 * @module quorate/engines
 */

export { check } from '@quorate/check/check'
export type { CheckOptions } from '@quorate/check/check-options'
export type { CheckReport } from '@quorate/check/check-report'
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
export type { Explanation } from '@quorate/reports/explanation/explanation'
export type { JobOptions } from '@quorate/runner/job'
export { UsageError } from '@quorate/runner/usage-error'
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
