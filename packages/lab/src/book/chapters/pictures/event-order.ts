import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'

/** An event in a run of Lamport's clocks. */
export interface DiagramEvent {
  /** A letter, in the order of time. */
  readonly name: string
  readonly node: NodeId
  readonly atMicros: Micros
  /** The node's logical clock after the event. */
  readonly clock: number
  /** The node's event before this one. */
  readonly previous: DiagramEvent | undefined
  /** If this is a receipt, the event that sent the message. */
  readonly send: DiagramEvent | undefined
}

export function eventsOf({ steps }: Recording): DiagramEvent[] {
  const events: DiagramEvent[] = []
  const sends = new Map<number | undefined, DiagramEvent>()
  for (const { node, atMicros, changes, received, sent } of steps) {
    const tick = changes.find(({ field }) => field === 'clock')
    if (tick === undefined || node === undefined) continue
    const event = {
      name: String.fromCharCode(97 + events.length),
      node,
      atMicros,
      clock: Number(tick.after),
      previous: events.findLast((earlier) => earlier.node === node),
      send: sends.get(received),
    }
    events.push(event)
    for (const message of sent) sends.set(message, event)
  }
  return events
}

function happenedBefore(one: DiagramEvent, { previous, send }: DiagramEvent): boolean {
  return [previous, send].some((cause) => cause && (cause === one || happenedBefore(one, cause)))
}

/** Where `event` stands in relation to `chosen`. */
export function relationOf(event: DiagramEvent, chosen: DiagramEvent) {
  if (event === chosen) return 'same'
  if (happenedBefore(event, chosen)) return 'before'
  return happenedBefore(chosen, event) ? 'after' : 'concurrent'
}
