/**
 * Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. The
 * decision uses what the harness has recorded, and never a program's log or the wording of an error.
 */
import type { TestRun } from '@quorate/core/user-systems/index'
import type { SetupError } from './evidence.ts'
import { exitError } from './exit-error.ts'
import { unservedError } from './unserved-errors.ts'

/** @param ports those that a system has given to its hosts */
export function setupErrorOf(run: TestRun, ports: readonly number[]): SetupError | undefined {
  if (run.failure) return exitError(run, run.failure, ports)
  return run.connections && !run.plan.isFurtherRun ? unservedError(run, ports) : undefined
}
