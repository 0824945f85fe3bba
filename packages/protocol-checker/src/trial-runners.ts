import type { Job } from '@quorate/jobs/job'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { catalogue } from '@quorate/protocols'
import { protocolFile } from '@quorate/protocols/define-protocol'
import { ThreadPool } from '@quorate/user-code/threads/thread-pool'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import type { BullmqRunner } from './bullmq/bullmq-runner.ts'
import type { DeepSubject } from './check-subject.ts'
import type { SearchChoice } from './search-choice.ts'
import { isTrial, started, type Task, type TaskResult } from './trial-task.ts'

/** Runs the simulations of a check, and the trials of its deep search. */
export interface TrialRunner {
  /** How many trials it can work on at once. That changes as workers come and go. */
  readonly size: number
  /** Who runs the trials, for the progress line. */
  readonly workers?: string
  /**
   * It may reject once the job is aborted, or the runner is closed.
   * @returns undefined if the time budget has ended without a result
   */
  run(task: Task): Promise<TaskResult | undefined>
  close(): Promise<void>
}

export function trialThreads<T extends Task = Task, R extends TaskResult = TaskResult>(
  threads: number,
): ThreadPool<T, R> {
  return new ThreadPool(siblingModule(import.meta.url, 'trial-worker'), threads)
}

/** A thread takes as long to start as this many steps. */
const fewSteps = 1_000_000

export async function runnerFor(
  { name, inputs }: DeepSubject,
  steps: number,
  { threads, redis }: SearchChoice,
  job: Job,
): Promise<TrialRunner> {
  if (redis !== undefined) {
    // Imported only here, since it takes long to load.
    const { BullmqRunner } = await import('./bullmq/bullmq-runner.ts')
    return withLocalSimulations(await BullmqRunner.connected(redis, job), job)
  }
  // Coverage slows down the thread that collects it for good, so a user's file always runs in another one.
  if (protocolFile(name) !== undefined) return threadRunner(steps < fewSteps ? 1 : threads, job)
  const isWorthThreads =
    catalogue.some((one) => one === inputs.protocol) && threads > 1 && steps >= fewSteps
  return isWorthThreads ? threadRunner(threads, job) : localRunner(job)
}

/** Workers take only trials. The few seconds of simulations are not worth sending. */
function withLocalSimulations(workers: BullmqRunner, job: Job): TrialRunner {
  const local = localRunner(job)
  return {
    get size() {
      return workers.size
    },
    get workers() {
      return workers.workers
    },
    run: ({ warmUps: _, ...task }) => (isTrial(task) ? workers.run(task) : local.run(task)),
    close: () => workers.close(),
  }
}

function threadRunner(threads: number, job: Job): TrialRunner {
  const pool = trialThreads(threads)
  return { size: threads, run: (task) => pool.run(task, job.signal), close: () => pool.close() }
}

/** For a protocol that no thread can load, and for a search that is over before a thread has started. */
export function localRunner(job: Job): TrialRunner {
  return {
    size: 1,
    run: (task) =>
      stoppable(async () => {
        const work = started(task)
        while (!job.signal.aborted && !work.advance())
          // Lets signals and timers be handled.
          await new Promise(setImmediate)
        return work.result()
      }),
    close: async () => {},
  }
}
