import { availableParallelism } from 'node:os'
import { parentPort, type Worker, type WorkerOptions } from 'node:worker_threads'
import { threadWithCode } from '../job-code.ts'
import { errorOfThread } from '../watchdog/code-stopped.ts'
import { type Deferred, deferred } from './deferred.ts'
import { threadArguments } from './thread-arguments.ts'

type Command<Task> = { readonly kind: 'run'; readonly task: Task } | { readonly kind: 'stop' }

type Answer<Result> =
  | { readonly kind: 'progress'; readonly line: string }
  | { readonly kind: 'done'; readonly result: Result }

/** A task was not finished, because it was aborted or the pool was closed. */
export class ThreadsStopped extends Error {
  constructor() {
    super('the threads were stopped')
  }
}

interface ThreadOptions extends Pick<WorkerOptions, 'resourceLimits' | 'workerData'> {
  /**
   * Asks a thread to clean up and exit, instead of terminating it, which would leave its child processes and files
   * behind. The thread sees the request only when its task yields to the event loop.
   */
  readonly stopsGracefully?: boolean
}

/** Threads that run one task at a time. They start when they are needed, and one that dies is replaced. */
export class ThreadPool<Task, Result> {
  readonly size: number
  readonly #file: URL
  readonly #free: Worker[] = []
  readonly #waiting: Deferred<Worker>[] = []
  readonly #all = new Set<Worker>()
  /** A user's timer or promise can end a thread between two tasks. The next task then fails with its error. */
  readonly #errors = new WeakMap<Worker, unknown>()
  readonly #workerOptions: WorkerOptions
  readonly #stop: (thread: Worker) => Promise<unknown>
  #isClosed = false

  /** @param file a module that calls `answerTasks` */
  constructor(file: URL, size = availableParallelism(), options: ThreadOptions = {}) {
    const { stopsGracefully, ...workerOptions } = options
    this.#workerOptions = workerOptions
    this.#stop = stopsGracefully ? stopGracefully : (thread) => thread.terminate()
    this.#file = file
    this.size = size
  }

  /**
   * Runs a task in the next free thread.
   * @param signal ends the task, even in the middle
   * @throws ThreadsStopped, or the error that the thread died of
   */
  async run(
    task: Task,
    signal?: AbortSignal,
    onProgress?: (line: string) => void,
  ): Promise<Result> {
    const thread = await this.#freeThread()
    if (this.#isClosed || signal?.aborted) {
      this.#release(thread)
      throw new ThreadsStopped()
    }
    try {
      const result = await this.#resultOf(thread, task, signal, onProgress)
      this.#release(thread)
      return result
    } catch (error) {
      this.#all.delete(thread)
      this.#startIfNeeded()
      throw this.#isClosed || signal?.aborted ? new ThreadsStopped() : errorOfThread(error)
    }
  }

  /** Stops all threads at once. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (const { reject } of this.#waiting.splice(0)) reject(new ThreadsStopped())
    await Promise.all([...this.#all].map(this.#stop))
  }

  async #freeThread(): Promise<Worker> {
    if (this.#isClosed) throw new ThreadsStopped()
    const free = this.#free.pop()
    if (free) return free
    const waiting = deferred<Worker>()
    this.#waiting.push(waiting)
    this.#startIfNeeded()
    return waiting.promise
  }

  #startIfNeeded(): void {
    if (this.#waiting.length === 0 || this.#all.size >= this.size) return
    const thread = threadWithCode(this.#file, {
      execArgv: threadArguments(),
      ...this.#workerOptions,
    })
    thread.on('error', (error) => this.#errors.set(thread, error))
    this.#all.add(thread)
    this.#release(thread)
  }

  #release(thread: Worker): void {
    const waiting = this.#waiting.shift()
    if (waiting) waiting.resolve(thread)
    else this.#free.push(thread)
  }

  async #resultOf(
    thread: Worker,
    task: Task,
    signal: AbortSignal | undefined,
    onProgress: ((line: string) => void) | undefined,
  ): Promise<Result> {
    if (this.#errors.has(thread)) throw this.#errors.get(thread)
    const { promise, resolve, reject } = deferred<Result>()
    const ended = (code: number) => reject(new Error(`its thread ended with code ${code}`))
    const answered = (answer: Answer<Result>) =>
      answer.kind === 'done' ? resolve(answer.result) : onProgress?.(answer.line)
    const stop = () => {
      // A thread may still answer while it stops, and must not get another task then.
      thread.off('message', answered)
      void this.#stop(thread)
    }
    thread.on('message', answered).on('error', reject).on('exit', ended)
    signal?.addEventListener('abort', stop)
    try {
      thread.postMessage({ kind: 'run', task } satisfies Command<Task>)
      return await promise
    } finally {
      // Only these listeners: `#stop` also listens for the end of the thread.
      thread.off('message', answered).off('error', reject).off('exit', ended)
      signal?.removeEventListener('abort', stop)
    }
  }
}

async function stopGracefully(thread: Worker): Promise<void> {
  const hasExited = thread.threadId === -1
  if (hasExited) return
  thread.postMessage({ kind: 'stop' } satisfies Command<never>)
  await new Promise((resolve) => thread.once('exit', resolve))
}

/**
 * In a thread of a pool: runs the tasks that it is sent.
 * @param cleanUp runs before the thread exits, even during a task, if the pool has the option `stopsGracefully`
 */
export function answerTasks<Task, Result>(
  run: (task: Task, progress: (line: string) => void) => Result | Promise<Result>,
  cleanUp = async () => {},
): void {
  const answer = (message: Answer<Result>) => parentPort?.postMessage(message)
  parentPort?.on('message', (command: Command<Task>) => {
    if (command.kind === 'stop') {
      void cleanUp().then(() => process.exit())
      return
    }
    const result = run(command.task, (line) => answer({ kind: 'progress', line }))
    // A rejection is left unhandled, so that it ends the thread as an exception does.
    if (result instanceof Promise)
      void result.then((value) => answer({ kind: 'done', result: value }))
    else answer({ kind: 'done', result })
  })
}

/**
 * Runs named tasks on all cores, and reports the progress of each. The results are in the order of the tasks.
 * @param noun what the tasks are, in the progress line
 * @throws the reason of the job's signal, if it is aborted
 */
export async function inThreads<Task extends { readonly name: string }, Result>(
  file: URL,
  tasks: readonly Task[],
  noun: string,
  job: { readonly signal: AbortSignal; progress(line: () => string): void },
): Promise<Result[]> {
  const pool = new ThreadPool<Task, Result>(file)
  const running = new Map<Task, string>()
  let done = 0
  const run = async (task: Task) => {
    const result = await pool.run(task, job.signal, (line) => {
      running.set(task, `${task.name}: ${line}`)
      job.progress(() => `${done} of ${tasks.length} ${noun}; ${[...running.values()].join(', ')}`)
    })
    running.delete(task)
    done += 1
    return result
  }
  try {
    return await Promise.all(tasks.map(run))
  } catch (error) {
    throw error instanceof ThreadsStopped ? job.signal.reason : error
  } finally {
    await pool.close()
  }
}
