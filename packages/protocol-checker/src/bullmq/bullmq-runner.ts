import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Job } from '@quorate/jobs/job'
import { hasStalled, idleMs, JobQueue } from '@quorate/jobs/queue/job-queue'
import { UsageError } from '@quorate/primitives/usage-error'
import { currentBuild } from '@quorate/user-code/program'
import { type Deferred, deferred } from '@quorate/user-code/threads/deferred'
import type { Job as QueuedJob } from 'bullmq'
import type { TrialResult, TrialTask } from '../trial-task.ts'
import { trialResultFrom } from './trial-answer.ts'
import { trialJobOf } from './trial-job.ts'

/** The number of trials in the queue while no worker is busy. */
const minTrials = 4
/** How long a result may take to arrive after the time budget has ended. It covers the shrinking of a violation. */
const graceMs = 10_000
/** How often a trial is added. BullMQ gives it up each time that two workers have died with it. */
const maxAttempts = 2

/** A trial whose result has not arrived. */
interface OpenTrial {
  readonly task: TrialTask
  readonly result: Deferred<TrialResult | undefined>
  readonly createdMs: number
  attempts: number
  isQueued: boolean
}

/** Runs trials as jobs of a BullMQ queue, for any number of `quorate worker` processes. */
export class BullmqRunner {
  readonly #queue: JobQueue
  /** By the id of the job. */
  readonly #open = new Map<string, OpenTrial>()
  readonly #closing = new AbortController()
  readonly #ended: Promise<void>
  /** Why no more results will arrive. */
  #failure: Error | undefined
  #nextId = 0
  #activeJobs = 0
  #hasResult = false

  private constructor(queue: JobQueue, job: Job) {
    this.#queue = queue
    const signal = AbortSignal.any([job.signal, this.#closing.signal])
    this.#ended = queue
      .use(() => this.#conduct(signal), signal)
      .then(
        () => this.#fail(signal.reason),
        (error) => this.#fail(error),
      )
  }

  /** @throws UsageError if the server cannot be used */
  static async connected(address: string, job: Job): Promise<BullmqRunner> {
    // A check is never resumed, so each command has a queue of its own.
    const id = { kind: 'check', work: randomBytes(8).toString('hex') } as const
    return new BullmqRunner(await JobQueue.connected(address, id, currentBuild(), job), job)
  }

  /** A trial waits for each one that runs, so the size doubles until all threads of all workers are busy. */
  get size(): number {
    return minTrials + 2 * this.#activeJobs
  }

  get workers(): string {
    return this.#queue.workers
  }

  run(task: TrialTask): Promise<TrialResult | undefined> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    const result = deferred<TrialResult | undefined>()
    const trial = { task, result, createdMs: performance.now(), attempts: 1, isQueued: false }
    this.#open.set(`trial-${this.#nextId++}`, trial)
    return result.promise
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.#ended
    await this.#queue.close({ keepsResults: false })
  }

  async #conduct(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const queued = [...this.#open.values()].filter(({ isQueued }) => isQueued)
      if (await this.#queue.heartbeat(queued.length))
        for (const trial of queued) trial.isQueued = false
      await this.#add()
      const finished = await this.#queue.finishedJobs()
      await this.#queue.remove(finished)
      for (const job of finished) this.#collect(job)
      this.#activeJobs = await this.#queue.activeJobs()
      if (finished.length > 0) continue
      this.#giveUpOverdue()
      await delay(idleMs)
    }
  }

  async #add(): Promise<void> {
    const trials = [...this.#open].filter(([, { isQueued }]) => !isQueued)
    if (trials.length === 0) return
    const offsetMs = (await this.#queue.serverTimeMs()) - performance.now()
    await this.#queue.add(
      trials.map(([id, { task, createdMs }]) => ({
        id,
        name: 'trial',
        data: trialJobOf(task, createdMs + offsetMs),
      })),
    )
    for (const [, trial] of trials) trial.isQueued = true
  }

  #collect(job: QueuedJob): void {
    const id = job.id as string
    const trial = this.#open.get(id)
    if (!trial) return
    if (hasStalled(job) && trial.attempts < maxAttempts) {
      trial.attempts += 1
      trial.isQueued = false
      return
    }
    this.#open.delete(id)
    try {
      trial.result.resolve(resultOf(job, trial.task, this.#queue))
      this.#hasResult = true
    } catch (error) {
      trial.result.reject(error as Error)
    }
  }

  /** Ends the search with its time budget, even if all workers have gone. */
  #giveUpOverdue(): void {
    for (const [id, { task, result, createdMs }] of this.#open) {
      if (task.maxMs === undefined || performance.now() < createdMs + task.maxMs + graceMs) continue
      // Without this error, the report would look as if the search had found nothing.
      if (!this.#hasResult)
        throw new UsageError(
          'no worker finished a trial within the --budget: start quorate worker with the same --redis',
        )
      this.#open.delete(id)
      result.resolve(undefined)
    }
  }

  #fail(error: Error): void {
    this.#failure = error
    for (const { result } of this.#open.values()) result.reject(error)
    this.#open.clear()
  }
}

function resultOf(job: QueuedJob, task: TrialTask, queue: JobQueue): TrialResult {
  if (hasStalled(job))
    throw new UsageError(
      `${2 * maxAttempts} workers died during the same trial in '${task.world.name}': check that they have enough memory`,
    )
  if (job.failedReason) throw new Error(`a trial failed on a worker: ${job.failedReason}`)
  return trialResultFrom(queue.answerOf(job), task)
}
