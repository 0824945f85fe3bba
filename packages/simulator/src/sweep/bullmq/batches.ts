import type { Task } from '../task.ts'
import { maxInBatch } from './sweep-queue.ts'

/** How long a job should take: much longer than the round trip to Redis, so that the overhead is small. */
const batchMs = 200

/** Groups the tasks of a sweep into jobs that all take about as long, however short a run is. */
export class Batches {
  readonly #tasks: Iterator<Task>
  readonly #pointOf: (run: number) => number
  /** By point of the sweep: how long one of its runs takes, by recent measurements. */
  readonly #runMs = new Map<number, number>()
  /** The task that did not fit into the last batch of jobs. */
  #held: Task | undefined
  #ended = false

  constructor(tasks: Iterator<Task>, pointOf: (run: number) => number) {
    this.#tasks = tasks
    this.#pointOf = pointOf
  }

  /** Whether every task has been handed out. */
  get ended(): boolean {
    return this.#ended
  }

  /** Takes the next tasks, as jobs: at most `maxJobs` jobs with `maxRuns` runs in all. */
  take(maxJobs: number, maxRuns: number): Task[][] {
    const full: Task[][] = []
    const open = new Map<number, Task[]>()
    for (let taken = 0; taken < maxRuns; taken++) {
      const task = this.#held ?? this.#next()
      this.#held = undefined
      if (!task) break
      if (!this.#put(task, open, full, maxJobs)) {
        this.#held = task
        break
      }
    }
    return [...full, ...open.values()]
  }

  /**
   * Records how long a job took. That includes waiting time, which distorts small jobs the most. So a
   * shorter time than expected replaces the estimate at once, and a longer one moves it only halfway.
   */
  learn(run: number, runs: number, durationMs: number): void {
    const point = this.#pointOf(run)
    const each = durationMs / runs
    const earlier = this.#runMs.get(point) ?? each
    this.#runMs.set(point, Math.min(each, (earlier + each) / 2))
  }

  #next(): Task | undefined {
    const next = this.#tasks.next()
    if (!next.done) return next.value
    this.#ended = true
    return undefined
  }

  /** @returns whether there was room for it */
  #put(task: Task, open: Map<number, Task[]>, full: Task[][], maxJobs: number): boolean {
    const point = this.#pointOf(task.run)
    const begun = open.get(point)
    const last = begun?.at(-1)
    // The seeds of a job follow each other. Runs that are already done leave gaps, where a new job begins.
    const follows = last !== undefined && seedOf(task) === seedOf(last) + 1
    if (!follows && full.length + open.size >= maxJobs) return false
    if (begun && !follows) full.push(begun)
    const batch = begun && follows ? begun : []
    batch.push(task)
    open.set(point, batch)
    if (batch.length >= this.#sizeFor(task, point)) {
      open.delete(point)
      full.push(batch)
    }
    return true
  }

  #sizeFor({ kind }: Task, point: number): number {
    const durationMs = this.#runMs.get(point)
    if (kind === 'shrink' || durationMs === undefined) return 1
    return Math.min(maxInBatch, Math.max(1, Math.round(batchMs / durationMs)))
  }
}

function seedOf({ scenario: { seed = 1 } }: Task): number {
  return seed
}
