import type { Job } from '../job.ts'
import { ThreadPool, workerFile } from '../process/thread-pool.ts'
import type { SeedSchedule, SeedTask } from './seed-schedule.ts'
import type { SeedAnswer } from './seed-worker.ts'
import type { TestOptions } from './test-options.ts'

/**
 * Runs the tasks of a schedule on all cores, until none is left that a thread can run.
 * @param onAnswer is called when the schedule has got a result
 */
export async function runSeedsInThreads(
  options: TestOptions,
  schedule: SeedSchedule,
  job: Job,
  onAnswer: (task: SeedTask) => void,
): Promise<void> {
  const file = workerFile('seed-worker', import.meta.url)
  const pool = new ThreadPool<SeedTask, SeedAnswer>(file, options.threads, {
    workerData: options,
    stopsGracefully: true,
  })
  const running = new Set<Promise<void>>()
  const start = (task: SeedTask): void => {
    const done = pool.run(task, job.signal).then((answer) => {
      running.delete(done)
      if (answer === undefined) schedule.leaveToMainThread(task)
      else if ('verdict' in answer) schedule.noteProcesses(task.index, answer)
      else schedule.noteFastPath(task.index, answer)
      onAnswer(task)
    })
    running.add(done)
  }
  try {
    for (;;) {
      const task = running.size < pool.size ? schedule.takeTask(false) : undefined
      if (task) start(task)
      else if (running.size > 0) await Promise.race(running)
      else break
    }
  } catch (error) {
    if (!job.signal.aborted) throw error
  } finally {
    await pool.close()
  }
}
