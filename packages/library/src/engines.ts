/**
 * The subcommands of `quorate` as functions, for Node.js. Each function returns what its subcommand prints with
 * `--json`.
 * @module quorate/engines
 */

export { ScenarioError } from '@quorate/core/experiments'
export type { Explanation } from '@quorate/core/explanation/explanation'
export { assertHeld } from './assert-held.ts'
export { check } from './check/check.ts'
export type { CheckOptions } from './check/check-options.ts'
export type { CheckReport } from './check/check-report.ts'
export { compare } from './comparison/compare.ts'
export type { ComparisonOptions } from './comparison/comparison-options.ts'
export type { JobOptions } from './job.ts'
export { type RunOptions, type RunResult, run } from './run/run.ts'
export { type SweepOptions, type SweepResult, sweep } from './sweep/sweep.ts'
export { UsageError } from './usage-error.ts'
export { type IncentivesOptions, incentives } from './user-chains/incentives.ts'
export type { IncentivesReport } from './user-chains/incentives-report.ts'
export type { PaceReport } from './user-chains/pace-report.ts'
export type { Chance, PaymentsReport, ReversalChances } from './user-chains/payments-report.ts'
export type { ChainViolation } from './user-chains/violations.ts'
export { test } from './user-systems/test.ts'
export type { TestResult } from './user-systems/test-document.ts'
export type { TestOptions } from './user-systems/test-options.ts'
export type {
  UserWorkload,
  WorkloadOperation,
  WorkloadRequest,
  WorkloadViolation,
} from './user-systems/user-workload.ts'
