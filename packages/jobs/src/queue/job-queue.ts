import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Build } from '@quorate/user-code/program'
import { deferred } from '@quorate/user-code/threads/deferred'
import { type Job, Queue } from 'bullmq'
import type { Job as QuorateJob } from '../job.ts'
import { EvictionMonitor } from './eviction.ts'
import { claim, claimMs, release } from './queue-claim.ts'
import {
  bullmqOptions,
  type JobResult,
  lockOptions,
  type QueueId,
  queueIdOf,
  queueName,
  queuesKey,
} from './queue-keys.ts'
import { deleteIfAbandoned, deleterPrefix, listedQueues, listQueue } from './queue-list.ts'
import { type Connection, RedisLink } from './redis-link.ts'
import { serverTimeMs } from './server-time.ts'
import { workerHint } from './worker-flags.ts'
import { takeReports } from './worker-reports.ts'

/** How long a collector waits when it has found no finished job. */
export const idleMs = 100
export const heartbeatMs = 1_000
const collectedAtOnce = 100
/**
 * Ask the user for workers after this many heartbeats without one: a running worker takes about a second
 * to find the queue.
 */
const idleHeartbeatsBeforeHint = 3
/** How long a finished command waits for the server to clean up. */
const cleanupTimeoutMs = 5_000

export interface NewJob {
  /** A job that is still in the queue under this id is not added again. */
  readonly id: string
  readonly name: string
  readonly data: unknown
}

/** Whether a job failed because the workers that took it died. */
export function hasStalled({ stalledCounter }: Job): boolean {
  return stalledCounter > lockOptions.maxStalledCount
}

/** The BullMQ queue of a sweep or a check, for the command that adds its jobs and collects their results. */
export class JobQueue {
  readonly #link: RedisLink
  readonly #redis: Connection
  readonly #queue: Queue
  readonly #id: QueueId
  readonly #build: Build
  readonly #eviction: EvictionMonitor
  /** The problems of workers that the user has been told about. */
  readonly #problems = new Set<string>()
  readonly #self: string = randomUUID()
  #workers = 0
  #heardAt = Number.NEGATIVE_INFINITY
  /** For how many heartbeats in a row there has been no worker. */
  #heartbeatsWithoutWorker = 0
  /** False until this command has the claim, and again once another has taken it. */
  #isCollector = false
  #hasFailed = false
  /** Whether the queue may hold jobs that a later command must not collect. */
  #isDamaged = false

  private constructor(link: RedisLink, id: QueueId, build: Build) {
    this.#link = link
    this.#id = id
    this.#build = build
    this.#redis = link.connection()
    this.#eviction = new EvictionMonitor(link, this.#redis)
    this.#queue = new Queue(queueName(id), {
      ...bullmqOptions(this.#redis),
      streams: { events: { maxLen: 100 } },
    })
    this.#queue.on('error', () => {})
  }

  /**
   * If the job is aborted meanwhile, this returns a queue that can only be closed.
   * @throws UsageError if the server cannot be used, or another command collects from the same queue
   */
  static async connected(
    address: string,
    { kind, work }: Omit<QueueId, 'hash'>,
    build: Build,
    { notify, signal }: Pick<QuorateJob, 'notify' | 'signal'>,
  ): Promise<JobQueue> {
    const link = await RedisLink.to(address, notify)
    const queue = new JobQueue(link, queueIdOf(kind, work, build.id), build)
    try {
      await queue.use(() => queue.#eviction.start(), signal)
      await queue.use(() => queue.#becomeCollector(signal), signal)
    } catch (error) {
      link.close()
      throw error
    }
    return queue
  }

  /** The number of workers, in words. */
  get workers(): string {
    if (this.#workers === 0) return `no worker yet at ${this.#link.hostAndPort}`
    return this.#workers === 1 ? '1 worker' : `${this.#workers} workers`
  }

  /**
   * Runs `act`, which uses the queue and ends soon after the signal. After a failover, runs it again.
   * @throws UsageError if the server refuses; also rethrows what `act` throws before the signal
   */
  async use(act: () => Promise<void>, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return
    // After an interruption, open requests may never end: the server may be away, hang, or go away just then.
    const givenUp = deferred<void>()
    let timer: NodeJS.Timeout | undefined
    const stop = () => {
      timer = setTimeout(givenUp.resolve, this.#redis.status === 'ready' ? cleanupTimeoutMs : 0)
    }
    signal.addEventListener('abort', stop, { once: true })
    try {
      await Promise.race([this.#link.allowed(act, signal), givenUp.promise])
    } catch (error) {
      this.#hasFailed = true
      if (!signal.aborted || error instanceof UsageError) throw error
    } finally {
      clearTimeout(timer)
      signal.removeEventListener('abort', stop)
    }
  }

  /**
   * Announces the queue to workers and renews the claim, if that is due.
   * @param expectedJobs the number of jobs that were added and not yet removed
   * @returns whether jobs are missing, as they are after the server has lost its data
   * @throws UsageError if the server has evicted them
   */
  async heartbeat(expectedJobs: number): Promise<boolean> {
    const now = performance.now()
    if (now - this.#heardAt < heartbeatMs) return false
    this.#heardAt = now
    await this.#remainCollector()
    await listQueue(this.#redis, { id: this.#id, build: this.#build })
    await this.#deleteOtherBuilds()
    await this.#hearWorkers()
    const counts = await this.#queue.getJobCounts()
    const hasLostJobs = Object.values(counts).reduce((sum, count) => sum + count, 0) < expectedJobs
    if (hasLostJobs) await this.#checkEviction()
    return hasLostJobs
  }

  async add(jobs: readonly NewJob[]): Promise<void> {
    if (jobs.length === 0) return
    await this.#queue.addBulk(
      jobs.map(({ id, name, data }) => ({ name, data, opts: { jobId: id } })),
    )
  }

  /** The number of jobs that workers are busy with. */
  activeJobs(): Promise<number> {
    return this.#queue.getActiveCount()
  }

  /**
   * Some of the jobs that have completed or failed. They stay in Redis until they are removed.
   * @throws UsageError if the server has evicted jobs
   */
  async finishedJobs(): Promise<Job[]> {
    const ids = await this.#queue.getRanges(['completed', 'failed'], 0, collectedAtOnce - 1)
    const jobs = await Promise.all(ids.map((id) => this.#queue.getJob(id)))
    // A job fails if its data or its lock was evicted. If it had finished before, only its id is left.
    if (jobs.some((job) => job === undefined || job.failedReason)) await this.#checkEviction()
    return jobs.filter((job) => job !== undefined)
  }

  /**
   * What a worker has answered to a completed job.
   * @throws UsageError unless the answer was computed by this command's code
   */
  answerOf({ returnvalue }: Job): unknown {
    const { buildId = 'an unknown build', answer } = Object(returnvalue) as Partial<JobResult>
    if (buildId === this.#build.id) return answer
    this.#isDamaged = true
    throw new UsageError(
      `a worker sent a result of ${buildId}, not of ${this.#build.id}: let only quorate write to this Redis server`,
    )
  }

  async remove(jobs: readonly Job[]): Promise<void> {
    await Promise.all(jobs.map((job) => this.#queue.remove(job.id as string)))
  }

  /** Removes the jobs that no worker has taken. */
  drain(): Promise<void> {
    return this.#queue.drain()
  }

  serverTimeMs(): Promise<number> {
    return serverTimeMs(this.#redis)
  }

  /**
   * Deletes the queue from Redis, and disconnects.
   * @param keepsResults if any job has finished and was not removed, leaves the jobs for a later command
   */
  async close({ keepsResults }: { readonly keepsResults: boolean }): Promise<void> {
    // All results are here, so there is no need to wait long for a server that has gone away.
    const timeout = delay(cleanupTimeoutMs, undefined, { ref: false })
    try {
      if (this.#redis.status === 'ready')
        await Promise.race([this.#link.allowed(() => this.#tidy(keepsResults)), timeout])
    } catch (error) {
      // Keys that are left must not cost the user the report, or hide the error that has ended the command.
      if (!this.#hasFailed)
        this.#link.notify(`The queue was not deleted: ${(error as Error).message}`)
    } finally {
      this.#link.close()
    }
  }

  async #tidy(keepsResults: boolean): Promise<void> {
    if (!this.#isCollector) return
    try {
      // This comes first, because a server that is out of memory accepts nothing but deletions.
      await this.#queue.drain()
      const { completed = 0, failed = 0 } = await this.#queue.getJobCounts('completed', 'failed')
      // The queue stays listed, so that a command of another build can find and delete it.
      if (keepsResults && !this.#isDamaged && completed + failed > 0) return
      await this.#queue.obliterate({ force: true })
      // Workers leave the queue when this entry is gone, and delete the keys that they have written since.
      await this.#redis.hdel(queuesKey, this.#id.hash)
      await this.#deleteOtherBuilds()
    } finally {
      await release(this.#redis, this.#id, this.#self)
    }
  }

  /** Deletes what killed commands have left of the same sweep with other code. */
  async #deleteOtherBuilds(): Promise<void> {
    for (const { id } of await listedQueues(this.#redis))
      if (id.work === this.#id.work && id.hash !== this.#id.hash)
        await deleteIfAbandoned(this.#redis, id)
  }

  async #hearWorkers(): Promise<void> {
    const { serving, problems } = await takeReports(this.#redis, this.#id)
    for (const problem of problems) {
      if (!this.#problems.has(problem)) this.#link.notify(problem)
      this.#problems.add(problem)
    }
    this.#workers = serving
    this.#heartbeatsWithoutWorker = serving === 0 ? this.#heartbeatsWithoutWorker + 1 : 0
    if (this.#heartbeatsWithoutWorker === idleHeartbeatsBeforeHint)
      this.#link.notify(workerHint(this.#link.address, this.#build))
  }

  async #checkEviction(): Promise<void> {
    try {
      await this.#eviction.check()
    } catch (error) {
      if (error instanceof UsageError) this.#isDamaged = true
      throw error
    }
  }

  /**
   * Makes this command the queue's only collector. If an earlier one was killed, waits until its claim
   * expires.
   */
  async #becomeCollector(signal: AbortSignal): Promise<void> {
    const { kind } = this.#id
    const deadline = performance.now() + claimMs + heartbeatMs
    while (!(await this.#claim())) {
      if (signal.aborted) return
      if (performance.now() > deadline)
        throw new UsageError(
          `another quorate ${kind} is already running this ${kind} at ${this.#link.hostAndPort}: wait for it, or stop it`,
        )
      await delay(heartbeatMs / 4)
    }
    this.#isCollector = true
  }

  /** Renews the claim. Throws if this process was halted for so long that another one has taken over. */
  async #remainCollector(): Promise<void> {
    if (await this.#claim()) return
    const { kind } = this.#id
    this.#isCollector = false
    throw new UsageError(
      `another quorate ${kind} has taken over this ${kind} at ${this.#link.hostAndPort} while this one was halted`,
    )
  }

  /** Returns false if another command has the claim. Waits for a deletion, after which the jobs are added again. */
  async #claim(): Promise<boolean> {
    while (true) {
      const holder = await claim(this.#redis, this.#id, this.#self)
      if (!holder.startsWith(deleterPrefix)) return holder === this.#self
      await delay(idleMs)
    }
  }
}
