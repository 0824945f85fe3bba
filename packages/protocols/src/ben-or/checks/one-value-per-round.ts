import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { BenOr, Bit } from '../ben-or.ts'

/** In each round at most one value is proposed, since no two values are both reported by more than half. */
export class OneValuePerRound implements Checker<BenOr> {
  readonly property = 'one value per round'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** By round: who proposed a value first. */
  private readonly first = new Map<
    number,
    { readonly node: NodeId; readonly value: Bit; readonly event: number }
  >()

  stepped(id: NodeId, node: BenOr, moment: Moment): void {
    const { round, proposed: value } = node
    if (value === undefined || this.violation) return
    const first = this.first.get(round)
    if (!first) this.first.set(round, { node: id, value, event: moment.event })
    else if (first.value !== value) {
      this.violation = {
        property: this.property,
        message: `in round ${round} node ${first.node} proposed ${first.value} and node ${id} proposed ${value}`,
        nodes: [first.node, id],
        events: [first.event, moment.event],
      }
    }
  }
}
