/** Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. */
import type { TestRun } from '@quorate/core/user-systems/index'
import type { Setup, SetupError } from './evidence.ts'
import { exitError } from './exit-error.ts'
import { failedRequestError, noHolderError, unservedError } from './unserved-errors.ts'

export function setupErrorOf(run: TestRun, setup: Setup): SetupError | undefined {
  if (run.failure) return exitError(run, run.failure, setup)
  if (!run.connections || run.plan.isFurtherRun) return undefined
  if (run.clients.history.some(({ type }) => type === 'ok')) return failedRequestError(run, setup)
  return unservedError(run, setup) ?? noHolderError(run, setup)
}
