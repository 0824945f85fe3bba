import { readUtf8 } from '@quorate/primitives/utf8'
import { BoundedTimeouts } from '@quorate/properties/bounded-timeouts'
import {
  type Checker,
  type CheckerContext,
  equalBytes,
  type Moment,
  type NodeId,
  type Output,
  type Violation,
} from '@quorate/protocol-api'
import { commander, type Generals } from '../byzantine-generals.ts'

interface Obeyed {
  readonly node: NodeId
  readonly order: Uint8Array
  readonly event: number
}

/** The base class of IC1 and IC2, each of which names two loyal generals who must obey the same order. */
abstract class Interactive implements Checker<Generals> {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined

  abstract output(node: NodeId, output: Output, moment: Moment): void

  protected compare(one: Obeyed, other: Obeyed): void {
    if (this.violation || equalBytes(one.order, other.order)) return
    const inOrder = [one, other].sort((left, right) => left.event - right.event)
    this.violation = {
      property: this.property,
      message: `${this.describeOrder(one)}, and ${this.describeOrder(other)}`,
      nodes: inOrder.map(({ node }) => node),
      events: inOrder.map(({ event }) => event),
    }
  }

  private describeOrder({ node, order }: Obeyed): string {
    const orderText = readUtf8(order, 0, order.length)
    return node === commander
      ? `the loyal commander ordered '${orderText}'`
      : `loyal lieutenant ${node} obeyed '${orderText}'`
  }
}

/** IC1: all loyal lieutenants obey the same order. */
export class SameOrder extends Interactive {
  readonly property = 'IC1'
  private first: Obeyed | undefined

  output(node: NodeId, output: Output, { event }: Moment): void {
    if (output.kind !== 'decided' || node === commander) return
    const obeyed = { node, order: output.value, event }
    if (this.first) this.compare(this.first, obeyed)
    else this.first = obeyed
  }
}

/** IC2: if the commander is loyal, every loyal lieutenant obeys the order that he sends. (He obeys it himself.) */
export class CommanderObeyed extends Interactive {
  readonly property = 'IC2'
  private ordered: Obeyed | undefined
  private readonly lieutenants: Obeyed[] = []

  output(node: NodeId, output: Output, { event }: Moment): void {
    if (output.kind !== 'decided') return
    const obeyed = { node, order: output.value, event }
    if (node === commander) {
      this.ordered = obeyed
      for (const lieutenant of this.lieutenants) this.compare(obeyed, lieutenant)
    } else if (this.ordered) this.compare(this.ordered, obeyed)
    else this.lieutenants.push(obeyed)
  }
}

/** The interactive consistency conditions of the paper (§1). */
export function generalsCheckers(context: CheckerContext): Checker<Generals>[] {
  const { roundMs = 0 } = context.parameters
  return [
    new SameOrder(),
    new CommanderObeyed(),
    new BoundedTimeouts<Generals>(context, {
      waitingFor: ({ decision, round }) => (decision === undefined ? round : undefined),
      timeoutMs: () => roundMs,
    }),
  ]
}
