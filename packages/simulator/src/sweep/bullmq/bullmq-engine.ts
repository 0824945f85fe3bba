import { setTimeout as delay } from 'node:timers/promises'
import type { Job as QuorateJob } from '@quorate/jobs/job'
import { hasStalled, heartbeatMs, idleMs, JobQueue } from '@quorate/jobs/queue/job-queue'
import { pluralize } from '@quorate/primitives/quantity'
import { addAll } from '@quorate/protocol-api'
import type { Build } from '@quorate/user-code/program'
import type { Job } from 'bullmq'
import { type Scenario, ScenarioError } from '../../experiments/index.ts'
import { type SweepPlan, scenarioName } from '../../sweep-rows/index.ts'
import type { Engine, ResultSink } from '../engine.ts'
import { checkBelongs } from '../results-file.ts'
import { type Result, resultFrom, type Task } from '../task.ts'
import { Batches } from './batches.ts'
import { batchFrom, batchOf, jobName, tasksOf } from './sweep-queue.ts'

/**
 * At most this many jobs and runs are in Redis, done or not, so that its memory does not grow with the
 * sweep.
 */
const maxJobs = 2_000
const maxRuns = 16_000
/** The first number of jobs, before it is known how long a run takes and how many are done at once. */
const firstJobs = 64

/**
 * Runs the tasks as jobs of a BullMQ queue, for any number of `quorate worker` processes. A result stays in
 * Redis until it is on this machine's disk, so that none is lost.
 */
export class BullmqEngine implements Engine {
  readonly #queue: JobQueue
  readonly #plan: SweepPlan
  /** The tasks of jobs that were added and not yet collected, by the job's name. */
  readonly #outstanding = new Map<string, readonly Task[]>()
  /** Tasks that dead workers were busy with. One of them may have killed the worker. */
  #suspects: Task[] = []
  /** The job that repeats one suspect, with no other job in the queue. */
  #alone: string | undefined
  #window = firstJobs
  #filledAt = Number.NEGATIVE_INFINITY
  /** Jobs collected since more were added. */
  #collected = 0
  /**
   * Whether the sweep ended with all finished jobs collected. Results that arrive later are dropped,
   * and computed again next time.
   */
  #conducted = false
  /** Whether the results that an earlier command has left in Redis are yet to be removed, unused. */
  #mustDiscard: boolean

  private constructor(queue: JobQueue, plan: SweepPlan, startsOver: boolean) {
    this.#queue = queue
    this.#mustDiscard = startsOver
    this.#plan = plan
  }

  /** @throws UsageError if the server cannot be used, or another command is running the same sweep */
  static async connected(
    address: string,
    plan: SweepPlan,
    build: Build,
    job: Pick<QuorateJob, 'notify' | 'signal'>,
    startsOver = false,
  ): Promise<BullmqEngine> {
    const id = { kind: 'sweep', work: plan.hash } as const
    return new BullmqEngine(await JobQueue.connected(address, id, build, job), plan, startsOver)
  }

  get workers(): string {
    return this.#queue.workers
  }

  perform(tasks: Iterator<Task>, sink: ResultSink, signal: AbortSignal): Promise<void> {
    const batches = new Batches(tasks, (run) => this.#plan.pointOf(run))
    return this.#queue.use(() => this.#conduct(batches, sink, signal), signal)
  }

  /** Deletes everything of the sweep from Redis, except results that were not collected. */
  close(): Promise<void> {
    return this.#queue.close({ keepsResults: !this.#conducted })
  }

  async #conduct(batches: Batches, sink: ResultSink, signal: AbortSignal): Promise<void> {
    this.#conducted = false
    // First collect the results that an earlier, killed command left, so that they are not computed again.
    await this.#queue.drain()
    while (this.#mustDiscard) {
      const earlier = await this.#queue.finishedJobs()
      await this.#queue.remove(earlier)
      this.#mustDiscard = earlier.length > 0
    }
    while ((await this.#collect(sink, batches)) > 0);
    while (!signal.aborted) {
      const hasLostJobs = await this.#queue.heartbeat(this.#outstanding.size)
      if (hasLostJobs) await this.#add([...this.#outstanding.values()])
      await this.#fill(batches)
      const collected = await this.#collect(sink, batches)
      if (batches.ended && this.#outstanding.size === 0 && !(await this.#trySuspect())) break
      if (collected === 0) await delay(idleMs)
    }
    if (signal.aborted) await this.#queue.drain()
    while ((await this.#collect(sink, batches)) > 0);
    this.#conducted = true
  }

  /** Adds jobs once half of them are done. The number of jobs doubles each time, up to the limit. */
  async #fill(batches: Batches): Promise<void> {
    const runs = [...this.#outstanding.values()].reduce((sum, tasks) => sum + tasks.length, 0)
    if (batches.ended || this.#outstanding.size > this.#window / 2 || runs > maxRuns / 2) return
    const now = performance.now()
    if (this.#collected === 0 && now - this.#filledAt < heartbeatMs) return
    this.#filledAt = now
    this.#collected = 0
    const added = batches.take(this.#window - this.#outstanding.size, maxRuns - runs)
    this.#window = Math.min(maxJobs, 2 * this.#window)
    await this.#add(added)
  }

  async #add(all: readonly (readonly Task[])[]): Promise<void> {
    const jobs = all.map((tasks) => {
      const batch = batchOf(tasks, this.#plan)
      const { run } = tasks[0] as Task
      const name = this.#plan.points[this.#plan.pointOf(run)]?.name
      const jobId = jobName(batch, name)
      this.#outstanding.set(jobId, tasks)
      return { id: jobId, name: batch.kind, data: batch }
    })
    await this.#queue.add(jobs)
  }

  /** Repeats one suspect alone. Returns false if there is none left. */
  async #trySuspect(): Promise<boolean> {
    const suspect = this.#suspects.shift()
    if (!suspect) return false
    await this.#add([[suspect]])
    ;[this.#alone] = this.#outstanding.keys()
    return true
  }

  /** Writes finished results to this machine's disk, and then deletes them from Redis. */
  async #collect(sink: ResultSink, batches: Batches): Promise<number> {
    const known = await this.#queue.finishedJobs()
    sink.keep(known.flatMap((job) => this.#resultsOf(job, batches)))
    await sink.durable()
    await this.#queue.remove(known)
    for (const job of known) this.#outstanding.delete(job.id as string)
    this.#collected += known.length
    return known.length
  }

  /** The results of a job; empty if it does not belong to this sweep. */
  #resultsOf(job: Job, batches: Batches): Result[] {
    const id = job.id as string
    const tasks = this.#outstanding.get(id) ?? this.#earlierTasks(job)
    const [first] = tasks
    if (!first) return []
    const crashed = (message: string) =>
      tasks.map(({ run }): Result => ({ kind: 'crashed', run, message }))
    if (job.failedReason) {
      if (!hasStalled(job) || id === this.#alone) return crashed(job.failedReason)
      // A worker died, and any job that it was busy with may be the cause. Each is repeated alone, at
      // the end.
      if (this.#outstanding.has(id)) addAll(this.#suspects, tasks)
      return []
    }
    if (job.finishedOn && job.processedOn)
      batches.learn(first.run, tasks.length, job.finishedOn - job.processedOn)
    try {
      return resultsFrom(this.#queue.answerOf(job), tasks, this.#plan)
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error
      return crashed(`a worker sent an invalid result: ${error.message}`)
    }
  }

  /**
   * The tasks of a job from an earlier, interrupted command. Empty unless its name fits its runs, and
   * they belong to this sweep.
   */
  #earlierTasks({ id, data }: Job): readonly Task[] {
    try {
      const batch = batchFrom(data)
      if (jobName(batch) !== id) return []
      const tasks = tasksOf(batch)
      const isOurs = ({ run, scenario }: Task) =>
        run < this.#plan.runs && isSameRun(scenario, this.#plan.scenarioOf(run))
      return tasks.every(isOurs) ? tasks : []
    } catch (error) {
      if (error instanceof ScenarioError) return []
      throw error
    }
  }
}

function isSameRun(left: Scenario, right: Scenario): boolean {
  return left.seed === right.seed && scenarioName(left) === scenarioName(right)
}

/**
 * Checks that what a worker sent are the results of these tasks.
 * @throws ScenarioError that says what is wrong
 */
function resultsFrom(data: unknown, tasks: readonly Task[], plan: SweepPlan): Result[] {
  if (!Array.isArray(data) || data.length !== tasks.length)
    throw new ScenarioError(`there must be ${pluralize(tasks.length, 'result')}`)
  return tasks.map(({ kind, run }, i) => {
    const {
      kind: which,
      message,
      inProtocol,
      stop,
    } = (data[i] ?? {}) as { readonly [field: string]: unknown }
    if (which === 'crashed') {
      const cause = inProtocol === true ? ({ inProtocol } as const) : {}
      const stopped = stop === 'endless loop' || stop === 'full heap' ? ({ stop } as const) : {}
      return { kind: 'crashed', run, message: String(message), ...cause, ...stopped }
    }
    const result = resultFrom(data[i])
    checkBelongs(result, plan)
    if (result.kind !== kind || result.row.run !== run)
      throw new ScenarioError('it is the result of another run')
    return result
  })
}
