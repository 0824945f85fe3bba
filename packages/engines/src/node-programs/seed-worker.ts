// A thread of a search. It has a runner of its own, and runs the seeds that it is sent.

import { parentPort, workerData } from 'node:worker_threads'
import { EscapedAdapter, testReportOf } from '@quorate/core/maelstrom'
import { UsageError } from '../usage-error.ts'
import { ProgramRunner } from './program-runner.ts'
import { type SeedResult, seedResultOf } from './seed-result.ts'
import { loadSystem } from './systems/system-file.ts'
import type { TestOptions } from './test-options.ts'
import { plansOf } from './test-plans.ts'

/** The index of a run, or the end of the thread. */
export type SeedCommand = number | 'close'
/** Undefined if the run must be repeated by the main thread, which reports an escape or an error. */
export type SeedAnswer = SeedResult | undefined

const options = workerData as TestOptions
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
  if (command === 'close') process.exit()
  port.postMessage(await answerOf(command))
}

async function answerOf(index: number): Promise<SeedAnswer> {
  if (!runner.isVirtual || closing.signal.aborted) return undefined
  try {
    const startMs = performance.now()
    const run = await runner.runVirtually(planOf(index, true), {}, () => {})
    return seedResultOf(testReportOf(run), run.trace.hash, startMs)
  } catch (error) {
    if (error instanceof EscapedAdapter || error instanceof UsageError) return undefined
    throw error
  }
}
