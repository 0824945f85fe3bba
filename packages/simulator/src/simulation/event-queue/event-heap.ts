import { comesBefore, notInHeap, type ScheduledEvent } from './scheduled-event.ts'

/** A binary min-heap of events that supports deleting any event. */
export class EventHeap {
  /** The earliest event is at index 0. */
  readonly events: ScheduledEvent[] = []
  /** The time of the earliest event; Infinity if the heap is empty. */
  firstMicros = Number.POSITIVE_INFINITY

  add(event: ScheduledEvent): void {
    this.#rise(event, this.events.push(event) - 1)
  }

  /**
   * Bottom-up deletion: sift the hole down to a leaf, then sift the last event up. This halves the
   * comparisons.
   */
  delete(event: ScheduledEvent): void {
    const { events } = this
    const last = events.pop() as ScheduledEvent
    let gap = event.heapIndex
    event.heapIndex = notInHeap
    if (events.length === 0) this.firstMicros = Number.POSITIVE_INFINITY
    if (last === event) return
    for (let child = 2 * gap + 1; child < events.length; child = 2 * gap + 1) {
      if (child + 1 < events.length && comesBefore(this.#at(child + 1), this.#at(child))) child += 1
      this.#put(this.#at(child), gap)
      gap = child
    }
    this.#rise(last, gap)
  }

  /** Sifts an event up from a hole. */
  #rise(event: ScheduledEvent, gap: number): void {
    let index = gap
    for (; index > 0; index = (index - 1) >> 1) {
      const parent = this.#at((index - 1) >> 1)
      if (comesBefore(parent, event)) break
      this.#put(parent, index)
    }
    this.#put(event, index)
    this.firstMicros = this.#at(0).timeMicros
  }

  #at(index: number): ScheduledEvent {
    return this.events[index] as ScheduledEvent
  }

  #put(event: ScheduledEvent, index: number): void {
    this.events[index] = event
    event.heapIndex = index
  }
}
