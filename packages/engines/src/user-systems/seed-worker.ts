// A thread of a search. It has a runner of its own, and runs the seeds that it is sent.

import { workerData } from 'node:worker_threads'
import { EscapedAdapter, type TestRun, testReportOf } from '@quorate/core/user-systems/index'
import { answerTasks } from '../process/thread-pool.ts'
import { UsageError } from '../usage-error.ts'
import { ProgramRunner } from './program-runner.ts'
import { type SeedResult, seedResultOf } from './seed-result.ts'
import type { FastResult, SeedTask } from './seed-schedule.ts'
import { loadSystem } from './systems/system-file.ts'
import type { TestOptions } from './test-options.ts'
import { plansOf } from './test-plans.ts'

/** It is undefined if the main thread must run the seed in processes, since only that thread reports an error. */
export type SeedAnswer = SeedResult | FastResult | undefined

const options = workerData as TestOptions
const closing = new AbortController()
const { bin = '', args = [] } = options
const system = options.system === undefined ? undefined : await loadSystem(options.system)
const planOf = await plansOf(options, system)
const runner = new ProgramRunner({
  program: system ?? bin,
  args,
  isRealTime: false,
  signal: closing.signal,
  notify() {},
})
const prepared = runner.prepare().catch((error) => {
  if (!closing.signal.aborted) throw error
})

process.on('exit', () => runner.close())
answerTasks(answerOf, cleanUp)

async function cleanUp(): Promise<void> {
  closing.abort()
  await prepared
  await runner.stopFastPath()
}

async function answerOf({ index, isFastPath }: SeedTask): Promise<SeedAnswer> {
  await prepared
  if (!runner.isVirtual || closing.signal.aborted) return undefined
  try {
    const startMs = performance.now()
    const plan = planOf(index, true)
    const resultOf = (run: TestRun) => seedResultOf(testReportOf(run), run.trace.hash, startMs)
    if (!isFastPath) return resultOf(await runner.runVirtually(plan, {}, () => {}))
    const fast = await runner.runOnFastPath(plan, () => {})
    return 'reason' in fast ? fast : { result: resultOf(fast.run), modules: fast.modules }
  } catch (error) {
    if (error instanceof EscapedAdapter || error instanceof UsageError) return undefined
    throw error
  }
}
