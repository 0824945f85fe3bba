import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { isClaimed } from '@quorate/jobs/queue/queue-claim'
import {
  bullmqOptions,
  type JobResult,
  lockOptions,
  notedKeys,
  type QueueId,
  queueName,
  queuesKey,
} from '@quorate/jobs/queue/queue-keys'
import { deleteIfAbandoned, type ListedQueue, listedQueues } from '@quorate/jobs/queue/queue-list'
import { isAccessDenied, isOfFailover, isReply, reasonOf } from '@quorate/jobs/queue/redis-errors'
import { type Connection, RedisLink } from '@quorate/jobs/queue/redis-link'
import { serverTimeMs } from '@quorate/jobs/queue/server-time'
import { reportToCollector } from '@quorate/jobs/queue/worker-reports'
import { UsageError } from '@quorate/primitives/usage-error'
import { performTrialJob } from '@quorate/protocol-checker/bullmq/trial-job'
import { trialThreads } from '@quorate/protocol-checker/trial-runners'
import type { TrialResult, TrialTask } from '@quorate/protocol-checker/trial-task'
import { tasksIn } from '@quorate/simulator/sweep/bullmq/sweep-job'
import { RunThreads } from '@quorate/simulator/sweep/run-threads'
import { type Build, loadSameBuild } from '@quorate/user-code/program'
import { deferred } from '@quorate/user-code/threads/deferred'
import { ThreadsStopped } from '@quorate/user-code/threads/thread-pool'
import { type Job, WaitingError, Worker } from 'bullmq'
import { buildMismatch } from './build-mismatch.ts'

const pollMs = 500

/** A queue that this process works for. */
interface Served {
  readonly id: QueueId
  readonly worker: Worker
  /** Aborts its jobs. */
  readonly abandoned: AbortController
}

/** Takes jobs from the sweeps and checks of a Redis server, and runs them in threads of this process. */
export class QueueConsumer {
  readonly #link: RedisLink
  readonly #redis: Connection
  readonly #build: Build
  readonly #self: string = randomUUID()
  readonly #only: string | undefined
  readonly #runThreads: RunThreads
  readonly #trialThreads: ReturnType<typeof trialThreads<TrialTask, TrialResult>>
  /** By hash of the queue. */
  readonly #serving = new Map<string, Served>()
  /** The notices that have been given, and are not repeated. */
  readonly #notices = new Set<string>()
  readonly #stopped = deferred<void>()
  /** Why this worker cannot go on. */
  #failure: UsageError | undefined
  #isStopping = false
  #runs = 0
  #trials = 0

  private constructor(link: RedisLink, build: Build, threads: number, only?: string) {
    this.#link = link
    this.#redis = link.connection()
    this.#build = build
    this.#only = only
    this.#runThreads = new RunThreads(threads)
    this.#trialThreads = trialThreads(threads)
  }

  /**
   * @param only the hash of the one sweep to serve, or the beginning of it; undefined for all queues
   * @throws UsageError if the server cannot be used
   */
  static async connected(
    address: string,
    build: Build,
    threads: number,
    notify: RedisLink['notify'],
    only?: string,
  ): Promise<QueueConsumer> {
    return new QueueConsumer(await RedisLink.to(address, notify), build, threads, only)
  }

  get hostAndPort(): string {
    return this.#link.hostAndPort
  }

  /** The number of runs that it has done for sweeps. */
  get runs(): number {
    return this.#runs
  }

  /** The number of trials that it has done for checks. */
  get trials(): number {
    return this.#trials
  }

  get queues(): number {
    return this.#serving.size
  }

  /**
   * Serves until the signal. Then it gives unfinished jobs back, and other workers start them again.
   * @throws UsageError if the one sweep to serve has other code, the code of this worker changes, or the
   * server denies it access
   */
  async serve(signal: AbortSignal): Promise<void> {
    const { promise: stopped, resolve } = this.#stopped
    signal.addEventListener('abort', () => resolve(), { once: true })
    try {
      while (!signal.aborted && !this.#failure) {
        await Promise.race([this.#look().catch((error) => this.#onError(error)), stopped])
        await Promise.race([sleep(pollMs), stopped])
      }
      if (this.#failure) throw this.#failure
    } finally {
      this.#isStopping = true
      // If the server is away, its jobs become free when their locks expire.
      const away = this.#redis.status !== 'ready'
      const left = Promise.allSettled(
        [...this.#serving.keys()].map((hash) => this.#leave(hash, away)),
      )
      await Promise.all([this.#runThreads.close(), this.#trialThreads.close()])
      await left
      this.#link.close()
    }
  }

  /** Stops for an error that needs the user. Other trouble in the server, such as a lack of memory, may pass. */
  #onError(error: unknown): void {
    if (error instanceof UsageError) this.#fail(error)
    else if (!isReply(error)) throw error
    else if (isAccessDenied(error)) this.#fail(this.#link.unusable(reasonOf(error)))
    else if (!isOfFailover(error))
      this.#notifyOnce(`Waiting for Redis at ${this.hostAndPort}: ${reasonOf(error)}`)
  }

  #fail(error: UsageError): void {
    this.#failure ??= error
    this.#stopped.resolve()
  }

  #notifyOnce(sentence: string): void {
    if (!this.#notices.has(sentence)) this.#link.notify(sentence)
    this.#notices.add(sentence)
  }

  /** Leaves the queues that are over, joins new ones, and reports to their commands. */
  async #look(): Promise<void> {
    const only = this.#only
    const queues = (await listedQueues(this.#redis)).filter(
      ({ id }) => only === undefined || (id.kind === 'sweep' && id.work.startsWith(only)),
    )
    for (const hash of this.#serving.keys())
      if (!queues.some(({ id }) => id.hash === hash)) await this.#leave(hash, false)
    const skipped = new Map<QueueId, string>()
    for (const queue of queues) {
      const mismatch = await this.#joinOrSkip(queue)
      if (mismatch !== undefined) skipped.set(queue.id, mismatch)
    }
    for (const [{ kind, work }, mismatch] of skipped) {
      if (only !== undefined && this.#serving.size === 0)
        throw new UsageError(`${kind} ${work} ${mismatch}`)
      this.#notifyOnce(`Skipping ${kind} ${work}, which ${mismatch}`)
    }
  }

  /** @returns why this worker skips the queue, if a command is waiting for it */
  async #joinOrSkip({ id, build }: ListedQueue): Promise<string | undefined> {
    const hasCommand = await isClaimed(this.#redis, id)
    // Unlike a sweep, a check whose command has died is never resumed.
    if (id.kind === 'check' && !hasCommand) {
      await deleteIfAbandoned(this.#redis, id)
      return undefined
    }
    const mismatch = buildMismatch(build, this.#build)
    if (mismatch === undefined && !this.#serving.has(id.hash) && !this.#isStopping)
      this.#serving.set(id.hash, this.#served(id))
    if (!hasCommand) return undefined
    await this.#report(id, mismatch && `skips this ${id.kind}, which ${mismatch}`)
    return mismatch
  }

  #report(id: QueueId, problem: string | undefined): Promise<void> {
    const sentence = problem && `A worker on ${hostname()} ${problem}`
    return reportToCollector(this.#redis, id, this.#self, sentence)
  }

  /** Leaves a queue. If it is over, deletes the keys that BullMQ has written for it since. */
  async #leave(hash: string, away: boolean): Promise<void> {
    const { id, worker, abandoned } = this.#serving.get(hash) as Served
    this.#serving.delete(hash)
    abandoned.abort()
    await worker.close(away)
    if (!away && this.#failure) await this.#report(id, `has stopped: ${this.#failure.message}`)
    if (away || (await this.#redis.hexists(queuesKey, hash)) === 1) return
    await this.#redis.del(notedKeys(id))
  }

  #served(id: QueueId): Served {
    const abandoned = new AbortController()
    const perform = async (job: Job, token?: string): Promise<JobResult> => {
      try {
        return { buildId: this.#build.id, answer: await this.#answer(id, job, abandoned.signal) }
      } catch (error) {
        // These errors are not the fault of the job, so another worker gets it.
        if (error instanceof UsageError || isReply(error)) this.#onError(error)
        else if (!(error instanceof ThreadsStopped)) throw error
        await job.moveToWait(token)
        throw new WaitingError()
      }
    }
    const worker = new Worker(queueName(id), perform, {
      ...bullmqOptions(this.#redis),
      // Take no more jobs than there are threads, so that none waits here while another worker is idle.
      concurrency: this.#runThreads.size,
      ...lockOptions,
    })
    // BullMQ recovers from its other errors, such as a lost connection or lock.
    worker.on('error', (error) => isReply(error) && this.#onError(error))
    return { id, worker, abandoned }
  }

  /**
   * A thread fails if the code on the disk has changed. So after any failure, the code is checked before
   * the job gets the blame.
   * @throws UsageError if it has changed
   */
  async #answer({ kind }: QueueId, job: Job, signal: AbortSignal): Promise<unknown> {
    switch (kind) {
      case 'sweep': {
        const results = await this.#runThreads.perform(tasksIn(job), signal)
        if (results.some((result) => result.kind === 'crashed')) await loadSameBuild()
        this.#runs += results.length
        return results
      }
      case 'check': {
        const answer = await performTrialJob(job.data, await serverTimeMs(this.#redis), (task) =>
          this.#trialThreads.run(task, signal),
        ).catch(async (error) => {
          if (!(error instanceof ThreadsStopped)) await loadSameBuild()
          throw error
        })
        if ('usageError' in answer) await loadSameBuild()
        this.#trials += 1
        return answer
      }
    }
  }
}
