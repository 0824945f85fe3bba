import type { DelaySource } from '../delay-source.ts'
import type { HarnessLink } from '../harness-link.ts'
import type { TimerQueue } from './timer-queue.ts'

export interface PendingImmediate {
  readonly run: () => void
  isCancelled: boolean
}

/** Long enough for the shortest timer to expire in half of the delayed turns. */
const minRangeMicros = 2_000
/** One in this many first turns is delayed. Later turns of a chain are delayed ever more rarely, so a long chain stays quick. */
const firstOdds = 3

/**
 * Decides when immediates run. Most run at once, after their event. But one that the main module or another immediate
 * sets belongs to the next turn of the event loop, which first runs the timers and the I/O that are due by then.
 */
export class Immediates {
  readonly #queue: TimerQueue
  readonly #link: HarnessLink
  readonly #delays: DelaySource
  #nextTurn: { readonly dueMicros: number; readonly pending: PendingImmediate[] } | undefined
  /** Whether the latest event was the main module or an immediate. */
  #endsTurn = true
  #turnsInChain = 0

  constructor(queue: TimerQueue, link: HarnessLink, delays: DelaySource) {
    this.#queue = queue
    this.#link = link
    this.#delays = delays
  }

  /** When the next turn begins, unless another event comes first. */
  get dueMicros(): number | undefined {
    return this.#nextTurn?.dueMicros
  }

  /** @param mayWait false for what belongs to the current turn in any case */
  add(run: () => void, mayWait: boolean): PendingImmediate {
    const immediate = { run, isCancelled: false }
    if (mayWait && this.#endsTurn && this.#delays.appliesTo('immediates')) {
      this.#nextTurn ??= { dueMicros: this.#link.monotonicMicros + this.#drawMicros(), pending: [] }
      this.#nextTurn.pending.push(immediate)
    } else {
      if (mayWait) this.beginTurn()
      this.#enqueue(immediate)
    }
    return immediate
  }

  /** An event is about to run. If it is a timer or I/O, the next turn has begun. */
  beforeEvent(isImmediate: boolean): void {
    this.#endsTurn = isImmediate
    if (isImmediate) return
    this.#turnsInChain = 0
    this.beginTurn()
  }

  /** What runs from now until the next event is the callback of real I/O, such as an import. */
  afterEvent(): void {
    this.#endsTurn = false
  }

  beginTurn(): void {
    for (const immediate of this.#nextTurn?.pending ?? []) this.#enqueue(immediate)
    this.#nextTurn = undefined
  }

  #enqueue(immediate: PendingImmediate): void {
    const run = () => immediate.isCancelled || immediate.run()
    this.#queue.add(this.#link.monotonicMicros, run, true)
  }

  #drawMicros(): number {
    const delays = this.#delays
    if (delays.next() * (firstOdds + this.#turnsInChain++) >= 1) return 0
    return Math.ceil(delays.next() * Math.max(2 * delays.typicalMicros, minRangeMicros))
  }
}
