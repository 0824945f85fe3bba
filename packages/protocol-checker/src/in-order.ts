import type { Job } from '@quorate/jobs/job'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import type { TrialRunner } from './trial-runners.ts'
import type { Task, TaskResult } from './trial-task.ts'

/** Where tasks come from, and where their results go. */
export interface TaskStream {
  /** Undefined if no task is left. */
  next(): Task | undefined
  /** Called in the order of the tasks. */
  finished(task: Task, result: TaskResult): void
  /** @param current the oldest task that is running */
  progress(current: Task | undefined): string
}

const progressIntervalMs = 250

const hasFailed = (done: TaskResult | undefined) =>
  Boolean(done && ('simulated' in done ? done.simulated.failure : done.result.violation))

/**
 * Runs tasks on all threads or workers, up to the first that finds a violation. Their results count in the order of
 * the tasks, so the number of threads and workers does not change the outcome.
 */
export async function runInOrder(tasks: TaskStream, runner: TrialRunner, job: Job): Promise<void> {
  const started: { readonly task: Task; readonly result: Promise<TaskResult | undefined> }[] = []
  let running = 0
  let isOver = false
  /** The first task to end in a violation. It counts out of turn only if the job is aborted. */
  let violating: Parameters<TaskStream['finished']> | undefined
  /** An error in deriving a task. It is thrown after the earlier tasks, since callbacks have no caller to catch it. */
  let failure: { readonly error: unknown } | undefined
  const nextTask = (): Task | undefined => {
    try {
      return tasks.next()
    } catch (error) {
      failure = { error }
      return undefined
    }
  }
  const startMore = (): void => {
    while (running < runner.size && !isOver) {
      const task = nextTask()
      if (!task) return
      running += 1
      const result = runner.run(task)
      started.push({ task, result })
      // A rejection is reported when its task's turn comes.
      result.then(
        (done) => finished(task, done),
        () => {},
      )
    }
  }
  const finished = (task: Task, done: TaskResult | undefined): void => {
    if (done && hasFailed(done)) violating ??= [task, done]
    running -= 1
    isOver ||= hasFailed(done) || job.signal.aborted
    startMore()
  }
  const ticker = setInterval(() => {
    startMore()
    job.progress(() => [tasks.progress(started[0]?.task), runner.workers ?? []].flat().join('; '))
  }, progressIntervalMs)
  const collect = async (): Promise<void> => {
    startMore()
    for (let next = started[0]; next; next = started[0]) {
      const result = await next.result
      if (result) tasks.finished(next.task, result)
      started.shift()
      if (hasFailed(result)) return
    }
    if (failure) throw failure.error
  }
  try {
    await stoppable(collect)
  } catch (error) {
    if (!job.signal.aborted) throw error
    if (violating) tasks.finished(...violating)
  } finally {
    isOver = true
    clearInterval(ticker)
  }
}
