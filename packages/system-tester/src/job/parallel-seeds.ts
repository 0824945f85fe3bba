import type { Job } from '@quorate/jobs/job'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { ThreadPool } from '@quorate/user-code/threads/thread-pool'
import type { SeedOutcome } from './seed-runs.ts'
import type { TestOptions } from './test-options.ts'

export interface SeedWorkerData {
  readonly options: TestOptions
  /** Those of the main thread's runner. */
  readonly templates: string | undefined
}

/**
 * Runs seeds on all cores, from the index `first` on and while `isWanted`. It returns the results in order, up to
 * the first seed that fails or that a thread cannot run. So the outcome does not depend on the number of cores.
 */
export async function runSeedsInThreads(
  workerData: SeedWorkerData,
  first: number,
  isWanted: (index: number) => boolean,
  job: Job,
  progressLine: (done: number) => string,
): Promise<SeedOutcome[]> {
  const file = siblingModule(import.meta.url, 'seed-worker')
  const pool = new ThreadPool<number, SeedOutcome | undefined>(file, workerData.options.threads, {
    workerData,
    stopsGracefully: true,
  })
  const results: (SeedOutcome | undefined)[] = []
  let next = first
  let done = first
  let isOver = false
  const work = async (): Promise<void> => {
    try {
      while (!isOver && isWanted(next)) {
        const index = next++
        const result = await pool.run(index, job.signal)
        results[index - first] = result
        isOver ||= result === undefined || result.verdict === 'violated'
        done += 1
        job.progress(() => progressLine(done))
      }
    } finally {
      isOver = true
    }
  }
  const outcomes = await Promise.allSettled(Array.from({ length: pool.size }, work))
  await pool.close()
  const inOrder: SeedOutcome[] = []
  for (const result of results) {
    if (result === undefined) break
    inOrder.push(result)
    if (result.verdict === 'violated') return inOrder
  }
  for (const outcome of outcomes)
    if (outcome.status === 'rejected' && !job.signal.aborted) throw outcome.reason
  return inOrder
}
