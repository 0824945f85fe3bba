import type { AnyNode, Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { EventRecord, ObservedHistory } from './observed-history.ts'

/**
 * Event durability: no crash undoes an event that another process has heard of. The clocks depend on this,
 * because a process that forgets events reuses their numbers.
 *
 * It keeps the history that the other checkers read, so it comes before them.
 */
export class EventDurability<Stamp> implements Checker<AnyNode & { readonly events: number }> {
  readonly property = 'event durability'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly history: ObservedHistory<Stamp>

  constructor(history: ObservedHistory<Stamp>) {
    this.history = history
  }

  recorded(id: NodeId, record: EventRecord<Stamp>, moment: Moment): void {
    if (!this.violation) this.history.add(id, record, moment)
  }

  restarted(id: NodeId, node: { readonly events: number }, moment: Moment): void {
    if (this.violation) return
    const forgotten = this.history.returned(id, node.events)
    if (forgotten === undefined) return
    this.violation = {
      property: this.property,
      message: `node ${id} restarted at its event ${node.events}, but others know of its event ${forgotten.number}`,
      nodes: [id],
      events: [forgotten.runEvent, moment.event],
    }
  }
}
