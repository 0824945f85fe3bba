import { comesBefore, notInHeap, type ScheduledEvent } from './scheduled-event.ts'

/** A binary heap of events, from which any can be taken out. */
export class EventHeap {
  /** The earliest is the first. */
  readonly events: ScheduledEvent[] = []
  /** Its time; Infinity while there is none. */
  firstMicros = Number.POSITIVE_INFINITY

  add(event: ScheduledEvent): void {
    this.#rise(event, this.events.push(event) - 1)
  }

  /** The gap sinks to the bottom, and the last event rises from there: that takes half the comparisons. */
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

  /** Puts an event into a gap, or as far above it as it belongs. */
  #rise(event: ScheduledEvent, gap: number): void {
    let place = gap
    for (; place > 0; place = (place - 1) >> 1) {
      const parent = this.#at((place - 1) >> 1)
      if (comesBefore(parent, event)) break
      this.#put(parent, place)
    }
    this.#put(event, place)
    this.firstMicros = this.#at(0).timeMicros
  }

  #at(place: number): ScheduledEvent {
    return this.events[place] as ScheduledEvent
  }

  #put(event: ScheduledEvent, place: number): void {
    this.events[place] = event
    event.heapIndex = place
  }
}
