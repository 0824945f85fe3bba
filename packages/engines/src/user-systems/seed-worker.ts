// A thread of a search. It has a runner of its own, and runs the seeds that it is sent.

import { parentPort, workerData } from 'node:worker_threads'
import { EscapedAdapter, testReportOf } from '@quorate/core/user-systems/index'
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

/** The index of a run, or the end of the thread. */
export type SeedCommand = number | 'close'

export interface SeedAnswer {
  /** Undefined if the run must be repeated by the main thread, which confirms a violation or reports an error. */
  readonly result: SeedResult | undefined
  readonly fastPathObstacle: string | undefined
}

const { options, reference } = workerData as SeedWork
const port = parentPort!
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

port.on('message', (command: SeedCommand) => void obey(command))
process.on('exit', () => runner.close())

async function obey(command: SeedCommand): Promise<void> {
  if (command === 'close') closing.abort()
  await prepared
  if (command !== 'close') {
    const result = await resultOf(command)
    const answer: SeedAnswer = { result, fastPathObstacle: runner.fastPathObstacle }
    return port.postMessage(answer)
  }
  await runner.stopFastPath()
  process.exit()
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
