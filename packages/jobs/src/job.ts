import { UsageError } from '@quorate/primitives/usage-error'
import { withCodeOf, withOwnCode } from '@quorate/user-code/job-code'
import { callLimitSeconds } from '@quorate/user-code/watchdog/call-limit'
import { stoppable, withWatchdog } from '@quorate/user-code/watchdog/watchdog'

/** The options that `run`, `check`, `sweep`, `compare`, `incentives` and `test` all take. */
export interface JobOptions {
  /** Stops the work early, as Ctrl-C stops a command. */
  readonly signal?: AbortSignal | undefined
  /** Called up to five times per second with one line that describes the progress so far. */
  readonly onProgress?: ((line: string) => void) | undefined
  /** Called with each sentence that the command would print on stderr, such as a warning. */
  readonly onNotice?: ((sentence: string) => void) | undefined
  /**
   * The processor time that one call of your code may take before it counts as an endless loop, such as `'2m'`
   * (default: 3 seconds for a handler of a protocol, and 30 seconds for other code).
   */
  readonly callLimit?: string | undefined
}

/** How a part of a job ended. */
export interface Ended {
  readonly wallSeconds: number
  readonly interrupted: boolean
}

const progressIntervalMs = 200

/** A running job's link to its caller. A job prints nothing and handles no signals itself. */
export class Job {
  readonly signal: AbortSignal
  readonly #options: JobOptions
  readonly #startedMs = performance.now()
  #reportedMs = Number.NEGATIVE_INFINITY

  constructor(options: JobOptions = {}) {
    this.#options = options
    this.signal = options.signal ?? new AbortController().signal
  }

  get wallSeconds(): number {
    return (performance.now() - this.#startedMs) / 1000
  }

  /** Reports progress. The line is only built when it is due, so this is cheap to call. */
  progress(line: () => string): void {
    const { onProgress } = this.#options
    if (onProgress === undefined || performance.now() - this.#reportedMs < progressIntervalMs)
      return
    this.#reportedMs = performance.now()
    onProgress(line())
  }

  readonly notify = (sentence: string): void => this.#options.onNotice?.(sentence)

  /**
   * Calls `slice` until it returns true or the job is aborted.
   * @param line the progress, given the seconds since the first slice
   */
  async inSlices(slice: () => boolean, line: (seconds: number) => string): Promise<Ended> {
    const before = this.wallSeconds
    // An abort that comes while the first slice waits for its turn must not leave the work without any result.
    let isAborted = this.signal.aborted
    await stoppable(async () => {
      for (; !isAborted && !slice(); isAborted = this.signal.aborted) {
        this.progress(() => line(this.wallSeconds - before))
        // Lets signals and timers be handled.
        await new Promise(setImmediate)
      }
    })
    return { wallSeconds: this.wallSeconds - before, interrupted: this.signal.aborted }
  }
}

/**
 * Runs a job for a user of the library. Callbacks are also called from timers and event listeners, where an exception
 * would end the user's process. So a callback that throws aborts the job, which cleans up and rejects with that error.
 */
export async function runJob<T extends object>(
  { signal, onProgress, onNotice, callLimit }: JobOptions,
  work: (job: Job) => Promise<T>,
): Promise<T> {
  if (process.permission) {
    throw new UsageError(
      'Quorate cannot run under --permission of Node.js, which forbids its threads, processes and inspector: leave out that flag',
    )
  }
  const limitSeconds =
    callLimit === undefined ? undefined : callLimitSeconds(callLimit, 'callLimit')
  const controller = new AbortController()
  const thrown: unknown[] = []
  const guarded = (callback: (text: string) => void) => (text: string) => {
    try {
      withCodeOf(undefined, () => callback(text))
    } catch (error) {
      thrown.push(error)
      controller.abort(error)
    }
  }
  // Not `AbortSignal.any`: it lets Node.js 20 collect a timeout signal before it fires.
  const abort = () => controller.abort(signal?.reason)
  if (signal?.aborted) abort()
  signal?.addEventListener('abort', abort)
  const job = new Job({
    signal: controller.signal,
    onProgress: onProgress && guarded(onProgress),
    onNotice: onNotice && guarded(onNotice),
  })
  const result = await withOwnCode(() => withWatchdog(limitSeconds, () => work(job))).finally(() =>
    signal?.removeEventListener('abort', abort),
  )
  if (thrown.length > 0) throw thrown[0]
  return result
}
