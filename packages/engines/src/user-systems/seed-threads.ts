import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import type { Job } from '../job.ts'
import { threadWithCode } from '../job-code.ts'
import { threadArguments } from '../process/thread-arguments.ts'
import { workerFile } from '../process/thread-pool.ts'
import type { SeedResult } from './seed-result.ts'
import type { SeedAnswer, SeedCommand, SeedWork } from './seed-worker.ts'

/**
 * Runs seeds on all cores, from the index `first` on and while `isWanted`. It returns the results in order, up to
 * the first seed that fails or that a thread cannot run. So the outcome does not depend on the number of cores.
 */
export async function runSeedsInThreads(
  seedWork: SeedWork,
  first: number,
  isWanted: (index: number) => boolean,
  job: Job,
  progressLine: (done: number) => string,
): Promise<SeedResult[]> {
  const results: SeedAnswer['result'][] = []
  let next = first
  let done = first
  let isOver = false
  let isObstacleAnnounced = seedWork.reference === undefined
  const work = async (): Promise<void> => {
    const thread = threadWithCode(workerFile('seed-worker', import.meta.url), {
      workerData: seedWork,
      execArgv: threadArguments(),
    })
    const exited = new Promise((resolve) => thread.once('exit', resolve))
    const send = (command: SeedCommand) => thread.postMessage(command)
    try {
      while (!isOver && isWanted(next)) {
        const index = next++
        send(index)
        const [answer] = (await once(thread, 'message', { signal: job.signal })) as [SeedAnswer]
        const { result, fastPathObstacle } = answer
        results[index - first] = result
        isOver ||= result === undefined || result.verdict === 'violated'
        if (fastPathObstacle !== undefined && !isObstacleAnnounced && !isOver && isWanted(next)) {
          isObstacleAnnounced = true
          job.notify(
            `The search cannot use the fast path, because ${fastPathObstacle}. Each node gets its own process, which is several times slower.`,
          )
        }
        done += 1
        job.progress(() => progressLine(done))
      }
    } finally {
      isOver = true
      // The thread itself ends its nodes and removes their files.
      send('close')
      await exited
    }
  }
  const outcomes = await Promise.allSettled(
    Array.from({ length: seedWork.options.threads ?? availableParallelism() }, work),
  )
  for (const outcome of outcomes)
    if (outcome.status === 'rejected' && !job.signal.aborted) throw outcome.reason
  const inOrder: SeedResult[] = []
  for (const result of results) {
    if (result === undefined) break
    inOrder.push(result)
    if (result.verdict === 'violated') break
  }
  return inOrder
}
