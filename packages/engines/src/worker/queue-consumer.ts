import { type Job, Queue, WaitingError, Worker } from 'bullmq'
import { performTrialJob } from '../check/bullmq/trial-job.ts'
import { trialThreads } from '../check/trial-runners.ts'
import type { TrialResult, TrialTask } from '../check/trial-task.ts'
import { deferred } from '../process/deferred.ts'
import { ThreadsStopped } from '../process/thread-pool.ts'
import {
  collectorKey,
  keyPrefix,
  lockOptions,
  notedKeys,
  type QueueEntry,
  type QueueId,
  queueName,
  queuesKey,
} from '../queue/queue-keys.ts'
import { type Connection, RedisLink } from '../queue/redis-link.ts'
import { serverTimeMs } from '../queue/server-time.ts'
import { tasksIn } from '../sweep/bullmq/sweep-job.ts'
import { RunThreads } from '../sweep/run-threads.ts'
import { UsageError } from '../usage-error.ts'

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
  readonly #version: string
  readonly #only: string | undefined
  readonly #runThreads: RunThreads
  readonly #trialThreads: ReturnType<typeof trialThreads<TrialTask, TrialResult>>
  /** By hash of the queue. */
  readonly #serving = new Map<string, Served>()
  readonly #refused = new Set<string>()
  #runs = 0
  #trials = 0

  private constructor(link: RedisLink, version: string, threads: number, only?: string) {
    this.#link = link
    this.#redis = link.connection()
    this.#version = version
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
    version: string,
    threads: number,
    notify: RedisLink['notify'],
    only?: string,
  ): Promise<QueueConsumer> {
    return new QueueConsumer(await RedisLink.to(address, notify), version, threads, only)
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
   * @throws UsageError if the one sweep to serve is of another version
   */
  async serve(signal: AbortSignal): Promise<void> {
    const { promise: stopped, resolve } = deferred<void>()
    signal.addEventListener('abort', () => resolve(), { once: true })
    try {
      while (!signal.aborted) {
        await Promise.race([this.#link.allowed(() => this.#look()), stopped])
        await Promise.race([new Promise((next) => setTimeout(next, pollMs)), stopped])
      }
    } finally {
      // If the server is away, its jobs become free when their locks expire.
      const away = this.#redis.status !== 'ready'
      const left = [...this.#serving.keys()].map((hash) => this.#leave(hash, away))
      await Promise.all([this.#runThreads.close(), this.#trialThreads.close()])
      await Promise.all(left)
      this.#link.close()
    }
  }

  /** Joins new queues, and leaves those that are over. */
  async #look(): Promise<void> {
    const entries = await this.#redis.hgetall(queuesKey)
    for (const [hash, text] of Object.entries(entries)) {
      if (!/^[0-9a-f]{16}$/.test(hash)) continue
      const { kind, version } = entryIn(text)
      if (this.#only !== undefined && (kind !== 'sweep' || !hash.startsWith(this.#only))) continue
      const id = { kind, hash }
      if (kind === 'check' && (await this.#redis.exists(collectorKey(hash))) === 0)
        await this.#delete(id)
      else if (!this.#serving.has(hash) && this.#accepts(id, version))
        this.#serving.set(hash, this.#served(id))
    }
    for (const hash of this.#serving.keys())
      if (entries[hash] === undefined) await this.#leave(hash, false)
  }

  /** Deletes the queue of a check whose command has died. Unlike a sweep, no later command resumes it. */
  async #delete(id: QueueId): Promise<void> {
    const queue = new Queue(queueName(id), { connection: this.#redis, prefix: keyPrefix })
    queue.on('error', () => {})
    // It fails if another worker deletes the queue at the same time.
    await queue.obliterate({ force: true }).catch(() => {})
    await queue.close()
    await this.#redis.hdel(queuesKey, id.hash)
  }

  /** Leaves a queue. If it is over, deletes the keys that BullMQ has written for it since. */
  async #leave(hash: string, away: boolean): Promise<void> {
    const { id, worker, abandoned } = this.#serving.get(hash) as Served
    this.#serving.delete(hash)
    abandoned.abort()
    await worker.close(away)
    if (away || (await this.#redis.hexists(queuesKey, hash)) === 1) return
    await this.#redis.del(notedKeys(id))
  }

  #accepts({ kind, hash }: QueueId, version: string): boolean {
    if (version === this.#version) return true
    const what = version.startsWith(`${this.#version}+`)
      ? `${kind} ${hash} has a protocol in a file: start the worker with --protocol and the same path`
      : `${kind} ${hash} needs quorate ${version}, and this worker is ${this.#version}: use the same version for both`
    if (this.#only !== undefined) throw new UsageError(what)
    if (!this.#refused.has(hash)) this.#link.notify(`Skipping ${what}`)
    this.#refused.add(hash)
    return false
  }

  #served(id: QueueId): Served {
    const abandoned = new AbortController()
    const perform = (job: Job, token?: string) =>
      this.#perform(id, job, abandoned.signal).catch(async (error) => {
        if (!(error instanceof ThreadsStopped)) throw error
        await job.moveToWait(token)
        throw new WaitingError()
      })
    const worker = new Worker(queueName(id), perform, {
      connection: this.#redis,
      prefix: keyPrefix,
      // Take no more jobs than there are threads, so that none waits here while another worker is idle.
      concurrency: this.#runThreads.size,
      ...lockOptions,
    })
    worker.on('error', () => {})
    return { id, worker, abandoned }
  }

  async #perform({ kind }: QueueId, job: Job, signal: AbortSignal): Promise<unknown> {
    switch (kind) {
      case 'sweep': {
        const results = await this.#runThreads.perform(tasksIn(job), signal)
        this.#runs += results.length
        return results
      }
      case 'check': {
        const answer = await performTrialJob(job.data, await serverTimeMs(this.#redis), (task) =>
          this.#trialThreads.run(task, signal),
        )
        this.#trials += 1
        return answer
      }
    }
  }
}

/** Earlier releases have only sweeps, and write no kind. */
function entryIn(text: string): QueueEntry {
  try {
    const { kind, version } = JSON.parse(text) as Partial<QueueEntry>
    return {
      kind: kind === 'check' ? kind : 'sweep',
      version: typeof version === 'string' ? version : 'unknown',
    }
  } catch {
    return { kind: 'sweep', version: 'unknown' }
  }
}
