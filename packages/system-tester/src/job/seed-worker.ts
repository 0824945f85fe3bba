// A thread of a search. It has a runner of its own, and runs the seeds that it is sent.

import { workerData } from 'node:worker_threads'
import { UsageError } from '@quorate/primitives/usage-error'
import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import { EscapedAdapter, type SystemTestPlan, testReportOf } from '../index.ts'
import { loadSystem } from '../system-files/system-file.ts'
import type { SeedWorkerData } from './parallel-seeds.ts'
import { ProgramRunner } from './program-runner.ts'
import { seedResultOf } from './seed-result.ts'
import { type FinishedRun, finishSeed, type SeedOutcome } from './seed-runs.ts'
import { furtherPlansOf, plansOf } from './test-plans.ts'

const { options, templates } = workerData as SeedWorkerData
const closing = new AbortController()
const { bin = '', args = [] } = options
const system = options.system === undefined ? undefined : await loadSystem(options.system)
const planOf = await plansOf(options, system)
const furtherPlans = furtherPlansOf(options, system)
const runner = new ProgramRunner({
  program: system ?? bin,
  args,
  isRealTime: false,
  signal: closing.signal,
  notify() {},
  templates,
})
const prepared = runner.prepare().catch((error) => {
  if (!closing.signal.aborted) throw error
})

process.on('exit', () => runner.close())
answerTasks(resultOf, cleanUp)

async function cleanUp(): Promise<void> {
  closing.abort()
  await prepared
}

/** @returns undefined if the main thread must repeat the run, to report its error */
async function resultOf(index: number): Promise<SeedOutcome | undefined> {
  await prepared
  if (!runner.isVirtual || closing.signal.aborted) return undefined
  try {
    const first = await runPlan(planOf(index, true))
    const { outcome } = await finishSeed(first, furtherPlans, runPlan)
    return outcome
  } catch (error) {
    if (error instanceof EscapedAdapter || error instanceof UsageError) return undefined
    throw error
  }
}

async function runPlan(plan: SystemTestPlan): Promise<FinishedRun> {
  const startMs = performance.now()
  const run = await runner.runWithCoverage(plan, {}, () => {})
  const report = testReportOf(run)
  return { run, report, result: seedResultOf(run, report, startMs) }
}
