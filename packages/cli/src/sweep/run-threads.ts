import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'
import { type Deferred, deferred } from '../process/deferred.ts'
import { threadArguments } from '../process/thread-arguments.ts'
import { crashOf, outOfMemory, type Result, type Task } from './task.ts'

interface Thread {
  readonly worker: Worker
  /**
   * The index of its current task. The thread writes it to shared memory, so that it is known after the
   * thread has died.
   */
  readonly at: Int32Array
}

const defaultFile = new URL(`./sweep-worker${extname(import.meta.url)}`, import.meta.url)

/** The tasks were not finished, because the threads were stopped. */
export class ThreadsStopped extends Error {
  constructor() {
    super('the threads were stopped')
  }
}

/**
 * Threads that run tasks, each a list of them at a time. A task that throws, or that kills its thread, is
 * reported as crashed. The other tasks of the list are run all the same.
 */
export class RunThreads {
  readonly count: number
  readonly #file: URL
  readonly #free: Thread[] = []
  readonly #waiting: Deferred<Thread>[] = []
  readonly #all = new Set<Thread>()
  #closed = false

  /** @param file the thread's program; another one in tests */
  constructor(count: number, file = defaultFile) {
    this.count = count
    this.#file = file
  }

  /**
   * Runs the tasks one after the other, in the next free thread. The results are in the order of the tasks.
   * @param signal ends the work early, even in the middle of a task
   * @throws ThreadsStopped if the signal ended it, or all threads were stopped
   */
  async perform(tasks: readonly Task[], signal?: AbortSignal): Promise<Result[]> {
    const crashed = new Map<Task, Result>()
    let rest = tasks
    while (rest.length > 0) {
      const thread = await this.#freeThread()
      if (signal?.aborted) this.#release(thread)
      if (this.#closed || signal?.aborted) throw new ThreadsStopped()
      const answer = await answerOf(thread, rest, signal)
      if (Array.isArray(answer)) {
        this.#release(thread)
        const done = answer.values()
        return tasks.map((task) => crashed.get(task) ?? (done.next().value as Result))
      }
      // The thread has died, and its results are lost. The tasks are run again, without the one that
      // killed it.
      this.#all.delete(thread)
      this.#next()
      if (this.#closed || signal?.aborted) throw new ThreadsStopped()
      const [index] = thread.at as unknown as [number]
      const task = rest[index] as Task
      crashed.set(task, crashOf(task, answer, answer.message))
      rest = rest.filter((each) => each !== task)
    }
    return tasks.map((task) => crashed.get(task) as Result)
  }

  /** Stops all threads at once, even in the middle of a task. */
  async close(): Promise<void> {
    this.#closed = true
    for (const { reject } of this.#waiting.splice(0)) reject(new ThreadsStopped())
    await Promise.all([...this.#all].map(({ worker }) => worker.terminate()))
  }

  async #freeThread(): Promise<Thread> {
    if (this.#closed) throw new ThreadsStopped()
    const free = this.#free.pop()
    if (free) return free
    const waiting = deferred<Thread>()
    this.#waiting.push(waiting)
    this.#next()
    return waiting.promise
  }

  /** Starts a thread if a caller waits for one, and there are fewer than `count`. */
  #next(): void {
    if (this.#closed || this.#waiting.length === 0 || this.#all.size >= this.count) return
    const memory = new SharedArrayBuffer(4)
    const worker = new Worker(this.#file, { workerData: memory, execArgv: threadArguments() })
    const thread = { worker, at: new Int32Array(memory) }
    this.#all.add(thread)
    this.#release(thread)
  }

  #release(thread: Thread): void {
    const waiting = this.#waiting.shift()
    if (waiting) waiting.resolve(thread)
    else this.#free.push(thread)
  }
}

/** If the thread ran out of memory, returns advice instead of a stack trace. */
function plainError(error: unknown): Error {
  if (!(error instanceof Error)) return new Error(String(error))
  if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_OUT_OF_MEMORY') return error
  return new Error(outOfMemory)
}

/** The thread's results, or what it died of. */
function answerOf(
  { worker }: Thread,
  tasks: readonly Task[],
  signal?: AbortSignal,
): Promise<Result[] | Error> {
  return new Promise((resolve) => {
    const stop = () => void worker.terminate()
    // Removes only its own listeners: `terminate` also listens for the end of the thread.
    const settle = (answer: Result[] | Error) => {
      worker.off('message', settle).off('error', failed).off('exit', ended)
      signal?.removeEventListener('abort', stop)
      resolve(answer)
    }
    const failed = (error: unknown) => settle(plainError(error))
    const ended = (code: number) => settle(new Error(`its thread ended with code ${code}`))
    worker.on('message', settle).on('error', failed).on('exit', ended)
    signal?.addEventListener('abort', stop, { once: true })
    worker.postMessage(tasks)
  })
}
