// A thread of a search. It has a runner of its own, and runs the seeds that it is sent.

import { workerData } from 'node:worker_threads'
import { EscapedAdapter, testReportOf } from '@quorate/core/user-systems/index'
import { answerTasks } from '../process/thread-pool.ts'
import { UsageError } from '../usage-error.ts'
import { ProgramRunner } from './program-runner.ts'
import { hasNoFailure, type SeedResult, seedResultOf } from './seed-result.ts'
import { loadSystem } from './systems/system-file.ts'
import type { TestOptions } from './test-options.ts'
import { plansOf } from './test-plans.ts'
import type { Reference } from './virtual/fast-path/fast-path.ts'

export interface SeedWork {
  readonly options: TestOptions
  /** The first seed, as it ran in processes. Without it, the thread does not use the fast path. */
  readonly reference: Reference | undefined
}

export interface SeedAnswer {
  /** Undefined if the run must be repeated by the main thread, which confirms a violation or reports an error. */
  readonly result: SeedResult | undefined
  readonly fastPathObstacle: string | undefined
}

const { options, reference } = workerData as SeedWork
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

async function answerOf(index: number): Promise<SeedAnswer> {
  await prepared
  const result = await resultOf(index)
  return { result, fastPathObstacle: runner.fastPathObstacle }
}

async function cleanUp(): Promise<void> {
  closing.abort()
  await prepared
  await runner.stopFastPath()
}

async function resultOf(index: number): Promise<SeedResult | undefined> {
  if (!runner.isVirtual || closing.signal.aborted) return undefined
  try {
    const startMs = performance.now()
    const plan = planOf(index, true)
    const fast = reference && (await runner.runOnFastPath(plan, reference, () => {}))
    const result = fast && seedResultOf(testReportOf(fast), fast.trace.hash, startMs)
    if (result?.verdict === 'violated' || closing.signal.aborted) return undefined
    if (result && hasNoFailure(result)) return result
    const run = await runner.runVirtually(plan, {}, () => {})
    if (fast && fast.trace.hash !== run.trace.hash) runner.refuteFastPath()
    return seedResultOf(testReportOf(run), run.trace.hash, startMs)
  } catch (error) {
    if (error instanceof EscapedAdapter || error instanceof UsageError) return undefined
    throw error
  }
}
