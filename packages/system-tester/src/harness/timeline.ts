import type { Micros } from '@quorate/protocol-api'
import { EventHeap } from '@quorate/simulator/simulation/event-queue/event-heap'
import {
  notInHeap,
  ScheduledEvent,
} from '@quorate/simulator/simulation/event-queue/scheduled-event'

export type Timer = ScheduledEvent

/** The clock and the pending actions of a test. It is moved by virtual time or by the real clock. */
export class Timeline {
  nowMicros: Micros = 0
  /** When the nodes were ready. Plans and reports count from there. */
  #originMicros: Micros | undefined
  readonly #heap = new EventHeap()
  #sequence = 0

  /** The time since the nodes were ready; 0 until then. */
  get testMicros(): Micros {
    return this.nowMicros - (this.#originMicros ?? this.nowMicros)
  }

  get hasBegun(): boolean {
    return this.#originMicros !== undefined
  }

  /** Infinity if no action is pending. */
  get nextMicros(): Micros {
    return this.#heap.firstMicros
  }

  beginTest(): void {
    this.#originMicros = this.nowMicros
  }

  after(delayMicros: Micros, action: () => void): Timer {
    const timeMicros = this.nowMicros + Math.max(0, delayMicros)
    const timer = new ScheduledEvent(timeMicros, this.#sequence++, 0, 0, 0, 0, action)
    this.#heap.add(timer)
    return timer
  }

  at(testMicros: Micros, action: () => void): Timer {
    return this.after(testMicros - this.testMicros, action)
  }

  cancel(timer: Timer | undefined): void {
    if (timer && timer.heapIndex !== notInHeap) this.#heap.delete(timer)
  }

  /** Runs the earliest action, at its time unless that has passed. */
  runNext(): void {
    const timer = this.#heap.events[0] as Timer
    this.#heap.delete(timer)
    this.nowMicros = Math.max(this.nowMicros, timer.timeMicros)
    ;(timer.payload as () => void)()
  }
}
