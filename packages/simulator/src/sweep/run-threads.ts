import { siblingModule } from '@quorate/operating-system/sibling-module'
import { UsageError } from '@quorate/primitives/usage-error'
import { ThreadPool, ThreadsStopped } from '@quorate/user-code/threads/thread-pool'
import { isCodeStopped } from '@quorate/user-code/watchdog/code-stopped'
import { crashOf, type Result, stopOf, type Task } from './task.ts'

/** The tasks that a thread runs in one go. */
export interface TaskList {
  readonly tasks: readonly Task[]
  /** Shared memory for the index of the current task, so that it is known after the thread has died. */
  readonly current: Int32Array
}

/**
 * Threads that run the tasks of a sweep. A task that throws, or that kills its thread, is reported as
 * crashed. The other tasks of its list are run all the same.
 */
export class RunThreads extends ThreadPool<TaskList, Result[]> {
  /** @param file the thread's program; another one in tests */
  constructor(size: number, file = siblingModule(import.meta.url, 'sweep-worker')) {
    super(file, size)
  }

  /**
   * Runs the tasks one after the other, in the next free thread. The results are in the order of the tasks.
   * @throws ThreadsStopped if the signal ended it, or all threads were stopped
   */
  async perform(tasks: readonly Task[], signal?: AbortSignal): Promise<Result[]> {
    const crashed = new Map<Task, Result>()
    for (let rest = tasks; rest.length > 0; rest = rest.filter((task) => !crashed.has(task))) {
      const current = new Int32Array(new SharedArrayBuffer(4))
      try {
        const done = (await this.run({ tasks: rest, current }, signal)).values()
        return tasks.map((task) => crashed.get(task) ?? (done.next().value as Result))
      } catch (error) {
        if (error instanceof ThreadsStopped) throw error
        // The thread could not load the job's code, which is no task's fault.
        if (error instanceof Error && error.name === 'UsageError' && !isCodeStopped(error))
          throw new UsageError(error.message)
        // The thread's results are lost. The tasks are run again, without the one that killed it.
        const at = current[0] as number
        // An endless loop ends the sweep, so the later tasks need not wait for the watchdog too.
        const isLoop = isCodeStopped(error) && error.stop.kind === 'endless loop'
        for (const task of rest.slice(at, isLoop ? undefined : at + 1))
          crashed.set(task, deathOf(task, error))
      }
    }
    return tasks.map((task) => crashed.get(task) as Result)
  }
}

function deathOf(task: Task, error: unknown): Result {
  if (isCodeStopped(error)) return stopOf(task, error)
  return crashOf(task, error, error instanceof Error ? error.message : String(error))
}
