import { debuglog } from 'node:util'
import { Random } from '@quorate/core/base/random'
import type { SeedResult } from './seed-result.ts'
import type { GaveUp } from './virtual/fast-path/fast-path.ts'
import { GiveUpCount } from './virtual/fast-path/give-up-count.ts'

/** One run of the seed with this index. */
export interface SeedTask {
  readonly index: number
  readonly isFastPath: boolean
}

/** What a seed gave on the fast path. */
export type FastResult =
  | { readonly result: SeedResult; readonly modules: readonly string[] }
  | GaveUp

export interface ScheduleOptions {
  readonly usesFastPath: boolean
  /** Whether the seed with this index may still start. */
  isWanted(index: number): boolean
  stopsAtViolation(): boolean
}

/** The share of the seeds that run in processes too, although nothing about them is new. */
const sampledShare = 0.1

/**
 * Decides which seed runs next, on which path, and which results of the fast path stand.
 *
 * A seed is verified if it gives the same trace in processes as on the fast path. A seed needs that if it does not
 * hold, if it loads a module that no earlier seed has loaded, or if it is in a sample. If one comparison differs, all
 * seeds run in processes. Results are examined in the order of the seeds, so the number of threads changes nothing.
 */
export class SeedSchedule {
  /** Why the fast path is no longer used, as a clause to follow "because". */
  obstacle: string | undefined
  readonly #options: ScheduleOptions
  readonly #unexamined = new Map<number, FastResult>()
  readonly #fastTraceHashes = new Map<number, string>()
  readonly #inProcesses = new Map<number, SeedResult>()
  /** The results of the fast path that need no run in processes, provided that all earlier comparisons succeed. */
  readonly #accepted = new Map<number, SeedResult>()
  /** The seeds that have been given a run in processes, and those among them that have not yet started. */
  readonly #assigned = new Set([0])
  #due = [0]
  /** The seeds that only the main thread can run, since it shows a violation or reports an error. */
  readonly #forMainThread = new Set([0])
  readonly #modules = new Set<string>()
  readonly #giveUps = new GiveUpCount()
  #nextIndex = 0
  /** Each seed before this index is accepted or assigned. */
  #examined = 0
  /** Each seed before this index is accepted, or has been compared. */
  #compared = 0
  /** The first seed that ends the test. */
  #lastIndex = Number.POSITIVE_INFINITY

  constructor(options: ScheduleOptions) {
    this.#options = options
  }

  /** The results that stand, by the index of their seeds and in that order. */
  get results(): ReadonlyMap<number, SeedResult> {
    const accepted = [...this.#accepted].filter(([index]) => index < this.#compared)
    const all = [...accepted, ...this.#inProcesses].filter(([index]) => index <= this.#lastIndex)
    return new Map(all.sort(([one], [other]) => one - other))
  }

  /** @returns undefined if this thread has nothing to do until another result arrives */
  takeTask(isMainThread: boolean): SeedTask | undefined {
    this.#due = this.#due.filter((index) => index <= this.#lastIndex).sort((a, b) => a - b)
    const [due] = this.#due
    if (due !== undefined) {
      if (!isMainThread && this.#forMainThread.has(due)) return undefined
      this.#due.shift()
      return { index: due, isFastPath: false }
    }
    const isFastPath = this.#options.usesFastPath && this.obstacle === undefined
    while (!isFastPath && this.#assigned.has(this.#nextIndex)) this.#nextIndex += 1
    const index = this.#nextIndex
    // The first seed has run in processes. The fast path repeats it only for the sake of later seeds.
    if (index >= this.#lastIndex || !this.#options.isWanted(Math.max(1, index))) return undefined
    this.#nextIndex += 1
    if (!isFastPath) this.#assigned.add(index)
    return { index, isFastPath }
  }

  noteFastPath(index: number, fast: FastResult): void {
    this.#unexamined.set(index, fast)
    while (this.obstacle === undefined && this.#unexamined.has(this.#examined))
      this.#examine(this.#examined++)
    this.#compare()
  }

  /** The first result of a seed is kept, in case its violation does not repeat. */
  noteProcesses(index: number, result: SeedResult): void {
    if (this.#inProcesses.has(index)) return
    this.#inProcesses.set(index, result)
    this.#assigned.add(index)
    if (result.verdict === 'violated' && this.#options.stopsAtViolation())
      this.#lastIndex = Math.min(this.#lastIndex, index)
    // An accepted seed runs in processes if it is to be shown.
    if (this.#accepted.delete(index)) this.#compared = Math.min(this.#compared, index)
    this.#compare()
  }

  /** A thread could not run this task. */
  leaveToMainThread({ index, isFastPath }: SeedTask): void {
    this.#forMainThread.add(index)
    if (isFastPath) this.noteFastPath(index, { reason: 'a thread could not run the program' })
    else this.#due.push(index)
  }

  #examine(index: number): void {
    const fast = this.#unexamined.get(index) as FastResult
    this.#unexamined.delete(index)
    this.#giveUps.note('reason' in fast)
    if ('reason' in fast) {
      this.#assign(index)
      if (this.#giveUps.isTooHigh) this.#leaveFastPath(fast.reason, index)
      return
    }
    const { result, modules } = fast
    this.#fastTraceHashes.set(index, result.traceHash)
    const known = this.#modules.size
    for (const module of modules) this.#modules.add(module)
    const holds = result.verdict === 'held' || result.lacksOnlyEvidence
    if (result.verdict === 'violated') this.#forMainThread.add(index)
    if (!holds || this.#modules.size > known || isSampled(result.seed)) this.#assign(index)
    else this.#accepted.set(index, result)
  }

  #assign(index: number): void {
    if (!this.#assigned.has(index)) this.#due.push(index)
    this.#assigned.add(index)
  }

  #compare(): void {
    for (; this.#compared < this.#examined && this.#compared <= this.#lastIndex; this.#compared++) {
      const fastTraceHash = this.#fastTraceHashes.get(this.#compared)
      if (fastTraceHash === undefined || this.#accepted.has(this.#compared)) continue
      const result = this.#inProcesses.get(this.#compared)
      if (result === undefined) return
      if (result.traceHash !== fastTraceHash) return this.#refute(result.seed)
      debuglog('quorate')(`the fast path is verified by seed ${result.seed}`)
    }
  }

  #refute(seed: number): void {
    this.#accepted.clear()
    this.#compared = this.#examined
    this.#leaveFastPath(`seed ${seed} gave another trace in one process`, 0)
  }

  /** From this index on, each seed runs in processes. */
  #leaveFastPath(obstacle: string, index: number): void {
    this.obstacle = obstacle
    this.#nextIndex = Math.min(this.#nextIndex, index)
  }
}

/** The sample is random, since plans have features that recur with every fourth or fifth seed. */
function isSampled(seed: number): boolean {
  return new Random(seed).split('fast path').bernoulli(sampledShare)
}
