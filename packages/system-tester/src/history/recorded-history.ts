import type { HistoryEvent } from '../messages/workload.ts'

type NewEvent = Omit<HistoryEvent, 'index'>

/** The history of a run while it grows. Each event's `index` is always its position. */
export class RecordedHistory {
  readonly events: HistoryEvent[] = []
  /** For each event, the event of the trace in which it happened. */
  readonly traceEvents: number[] = []

  add(event: NewEvent, traceEvent: number): HistoryEvent {
    const added = { index: this.events.length, ...event }
    this.events.push(added)
    this.traceEvents.push(traceEvent)
    return added
  }

  /** Removes the latest event of a process, and returns it. */
  removeLatestOf(process: number): HistoryEvent {
    const { events } = this
    const from = events.findLastIndex((event) => event.process === process)
    const [removed, ...later] = events.splice(from)
    this.traceEvents.splice(from, 1)
    for (const event of later) events.push({ ...event, index: events.length })
    return removed as HistoryEvent
  }

  /** @returns a function that puts the history back to what it is now */
  checkpoint(): () => void {
    const events = [...this.events]
    return () => {
      this.events.length = this.traceEvents.length = events.length
      for (const event of events) this.events[event.index] = event
    }
  }

  /** Makes the final operations so far ordinary ones. */
  forgetFinal(): void {
    for (const { isFinal, ...event } of this.events) if (isFinal) this.events[event.index] = event
  }
}
