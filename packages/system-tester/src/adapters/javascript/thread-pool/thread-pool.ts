import type { WorkKind } from '../../../messages/lockstep.ts'
import type { DelaySource } from '../delay-source.ts'
import type { HarnessLink } from '../harness-link.ts'

const { AsyncResource } = process.getBuiltinModule('node:async_hooks')

export interface Work {
  readonly kind: WorkKind
  /** Whether it waits for the disk. */
  readonly isSync?: boolean
  /** Carries out the work on the real pool, and then gives `done` the program's callback. */
  perform(done: (complete: () => void) => void): void
}

/** Work that has a thread. */
interface Job {
  readonly kind: WorkKind
  dueMicros: number
  /** When it began, if it is a sync that has not reached the disk. */
  syncSinceMicros: number | undefined
  next(): void
}

/** libuv's default, and its limit. */
const poolSize = { default: 4, max: 1024 }
/** A sync or a derived key takes this many times as long as other work. */
const heavyFactor = 4
/** Now and then a thread is off the processor, or the disk is busy. */
const longWork = { share: 0.03, factor: 20 }
/**
 * After this much work without a break, each piece gets quicker. Otherwise a correct program that reads thousands of
 * files at its start would miss its deadlines.
 */
const maxWorkAtFullLength = 100
/** This share of the completions waits for the next tick of a coarse clock, so that several fall into one turn. */
const alignedShare = 0.25
/** A slow disk adds this share of a sync's time to other file operations, up to a limit. */
const slowDisk = { share: 0.1, maxMicros: 100_000 }

/**
 * libuv's thread pool in virtual time. Work gets a thread in the order of its submission. It has its effect at a seeded
 * time, and completes at the same or a later time. Only the effect runs on the real pool, while nothing else does.
 */
export class ThreadPool {
  /** Whether the real pool is carrying out an effect. */
  isPerforming = false
  readonly #link: HarnessLink
  readonly #delays: DelaySource
  readonly #size: number
  readonly #queued: (() => void)[] = []
  readonly #jobs = new Set<Job>()
  /** How much work has begun since the pool was last idle for any time. */
  #workInSequence = 0
  #completedMicros: number | undefined

  /** @param givenSize the value of `UV_THREADPOOL_SIZE` */
  constructor(link: HarnessLink, delays: DelaySource, givenSize = `${poolSize.default}`) {
    const size = Number.parseInt(givenSize, 10) || 1
    this.#link = link
    this.#delays = delays
    this.#size = Math.min(Math.max(size, 1), poolSize.max)
  }

  get isBusy(): boolean {
    return this.#jobs.size > 0
  }

  get waitingSyncs(): number {
    if (this.#link.syncMicros === 0) return 0
    return [...this.#jobs].filter(({ syncSinceMicros }) => syncSinceMicros !== undefined).length
  }

  /** Whether work of this kind takes virtual time. Only such work may be submitted. */
  delays(kind: WorkKind): boolean {
    return this.#delays.appliesTo(kind)
  }

  submit(work: Work): void {
    const context = new AsyncResource('QuorateWork')
    const start = () => this.#start(work, context)
    if (this.#jobs.size < this.#size) start()
    else this.#queued.push(start)
  }

  /** For work that has no effect but its result, which it has computed already. */
  complete(kind: WorkKind, complete: () => void): void {
    if (this.delays(kind)) this.submit({ kind, perform: (done) => done(complete) })
    else complete()
  }

  /** The earliest effect or completion. */
  first(): Pick<Job, 'kind' | 'dueMicros' | 'next'> | undefined {
    let first: Job | undefined
    let dueMicros = Number.POSITIVE_INFINITY
    for (const job of this.#jobs) {
      const { syncSinceMicros: since } = job
      const micros = Math.max(
        job.dueMicros,
        since === undefined ? 0 : since + this.#link.syncMicros,
      )
      if (micros < dueMicros) [first, dueMicros] = [job, micros]
    }
    return first && { kind: first.kind, dueMicros, next: first.next }
  }

  #start(work: Work, context: InstanceType<typeof AsyncResource>): void {
    const link = this.#link
    if (!this.isBusy && this.#completedMicros !== link.monotonicMicros) this.#workInSequence = 0
    this.#workInSequence += 1
    const { beforeMicros, afterMicros, tickMicros } = this.#drawTimes(work)
    const performed = (complete: () => void): void => {
      this.isPerforming = false
      job.dueMicros = Math.ceil((link.monotonicMicros + afterMicros) / tickMicros) * tickMicros
      job.next = () => {
        this.#jobs.delete(job)
        this.#completedMicros = link.monotonicMicros
        this.#queued.shift()?.()
        context.runInAsyncScope(complete)
      }
    }
    const job: Job = {
      kind: work.kind,
      dueMicros: link.monotonicMicros + beforeMicros,
      syncSinceMicros: work.isSync ? link.monotonicMicros : undefined,
      next: () => {
        job.dueMicros = Number.POSITIVE_INFINITY
        job.syncSinceMicros = undefined
        this.isPerforming = true
        work.perform(performed)
      },
    }
    this.#jobs.add(job)
  }

  #drawTimes({ kind, isSync }: Work) {
    const random = this.#delays
    const scale = Math.min(1, maxWorkAtFullLength / this.#workInSequence)
    const typicalMicros = Math.ceil(scale * this.#delays.typicalMicros)
    const slowMicros =
      kind === 'files' ? Math.min(slowDisk.share * this.#link.syncMicros, slowDisk.maxMicros) : 0
    const weight = isSync || kind === 'crypto' ? heavyFactor : 1
    const factor = random.next() < longWork.share ? longWork.factor : 1
    // The product of two uniform numbers has the mean 1/4, and is often small.
    const spread = 4 * random.next() * random.next()
    const micros = 1 + Math.floor(spread * (typicalMicros * weight * factor + slowMicros))
    // An effect at either end leaves the longest window, and saves a step.
    const share = Math.min(Math.max(3 * random.next() - 1, 0), 1)
    const beforeMicros = Math.round(share * micros)
    const tickMicros = random.next() < alignedShare ? typicalMicros : 1
    return { beforeMicros, afterMicros: micros - beforeMicros, tickMicros }
  }
}
