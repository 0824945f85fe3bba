import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import type { BaselineSearch, BaselineTask } from './baseline-worker.ts'
import type { BranchesTask } from './branches-worker.ts'
import type { Branch } from './coverage.ts'
import type { MutantResult, MutantTask } from './mutant-worker.ts'

/** Processor time beyond the budget, for loading and for the last chaos run. */
const graceSeconds = 15
const resourceLimits = { maxOldGenerationSizeMb: 3_000 }

export function measureBaseline(task: BaselineTask): Promise<BaselineSearch[]> {
  return resultOf('./baseline-worker.ts', task)
}

export function findUnreachedBranches(task: BranchesTask): Promise<Branch[]> {
  return resultOf('./branches-worker.ts', task)
}

async function resultOf<Result>(file: string, workerData: unknown): Promise<Result> {
  const worker = new Worker(new URL(file, import.meta.url), { workerData })
  const [result] = await once(worker, 'message')
  await worker.terminate()
  return result
}

/** Each mutant gets a dedicated thread, since a module cannot be loaded twice and a mutant may never return. */
export async function testMutant(workerData: MutantTask): Promise<MutantResult> {
  if (workerData.searches.length === 0) return { status: 'not reached' }
  const worker = new Worker(new URL('./mutant-worker.ts', import.meta.url), {
    workerData,
    resourceLimits,
  })
  const { promise, resolve } = Promise.withResolvers<MutantResult>()
  worker.once('message', resolve)
  worker.once('error', (error) => resolve({ status: 'crashed', because: String(error) }))
  const checkTime = async () => {
    // This fails only if the thread has ended, and then its result has arrived.
    const usage = await worker.cpuUsage().catch(() => undefined)
    if (usage && (usage.user + usage.system) / 1e6 > workerData.budgetSeconds + graceSeconds) {
      resolve({ status: 'crashed', because: 'a step or a run does not end' })
    }
  }
  const watchdog = setInterval(() => void checkTime(), 1_000)
  const result = await promise
  clearInterval(watchdog)
  await worker.terminate()
  return result
}
