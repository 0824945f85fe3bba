import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Relation, VectorClocks, VectorRecord } from '../vector-clocks.ts'
import { happenedBefore, type ObservedEvent, type ObservedHistory } from './observed-history.ts'

/**
 * A process draws the right conclusion from two timestamps: for each message that it receives, whether the
 * send happened before its own latest event, after it, or concurrently.
 */
export class CausalRelation implements Checker<VectorClocks> {
  readonly property = 'timestamps characterise causality'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly history: ObservedHistory<readonly number[]>

  constructor(history: ObservedHistory<readonly number[]>) {
    this.history = history
  }

  recorded(id: NodeId, record: VectorRecord, moment: Moment): void {
    const receipt = this.history.latestOf(id)
    if (this.violation || record.kind !== 'receive' || receipt?.runEvent !== moment.event) return
    const last = this.history.previousOf(receipt)
    const { sending } = receipt
    if (!last || !sending) return
    const truth = relationOf(sending, last)
    if (record.sending === truth) return
    this.violation = {
      property: this.property,
      message: `node ${id} classifies event ${sending.number} of node ${sending.node} as ${record.sending} relative to its own event ${last.number}, but it is ${truth}`,
      nodes: [id, sending.node],
      events: [sending.runEvent, last.runEvent].sort((a, b) => a - b),
    }
  }
}

function relationOf<S>(a: ObservedEvent<S>, b: ObservedEvent<S>): Relation {
  if (happenedBefore(a, b)) return 'before'
  return happenedBefore(b, a) ? 'after' : 'concurrent'
}
