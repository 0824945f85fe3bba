/**
 * Logical clocks, as in Leslie Lamport, "Time, Clocks, and the Ordering of Events in a Distributed
 * System" (Communications of the ACM 21(7), 1978).
 *
 * Model: concurrent processes without a common clock take steps independently and send messages,
 * which may be lost, duplicated, delayed and reordered. Processes crash and recover from their disks; there
 * are no Byzantine faults. Any number may crash. Nothing depends on time.
 *
 * "Happened before" is all the order there is: a → b if both are events of one process and a came
 * first, or a sends what b receives, or by a chain of these. The clocks keep the Clock Condition,
 *
 *   if a → b then C(a) < C(b),
 *
 * by two rules: IR1, a clock ticks between any two events of its process; IR2, a message carries the
 * timestamp of its send event, and its receipt is stamped later than that. The converse does not hold: two
 * timestamps do not show whether their events are ordered or concurrent. Vector clocks do.
 *
 * The paper has no crashes. Here an event has happened once it is on disk, with its timestamp, and no
 * message is sent before that. So a crash undoes only what nobody has heard of, and a clock never goes back
 * behind a timestamp that anybody has seen.
 */

import {
  durable,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  struct,
  union,
} from '@quorate/protocol-api'
import { activityParameters, drawDelay, drawPeer } from './activity.ts'

/** An event in the total order: its timestamp, and its process, which breaks ties. */
const StampedEvent = struct({ stamp: natural, node: nodeId })
export type StampedEvent = Infer<typeof StampedEvent>

const LamportMessage = union({
  /**
   * `stamp` is the paper's T_m. `number` identifies the send event within its process. The clocks do not use
   * it; it lets an observer match sends to receipts.
   */
  note: { number: natural, stamp: natural },
})
export type LamportMessage = Infer<typeof LamportMessage>

/** The events of a process, each with its timestamp. An event that is not on disk has not happened. */
const LamportRecord = union({
  internal: { stamp: natural },
  send: { to: nodeId, stamp: natural },
  /** The receipt of what node `from` sent in its event of this number. */
  receive: { from: nodeId, number: natural, stamp: natural },
})
type LamportRecord = Infer<typeof LamportRecord>

const schema = {
  state: {
    /** C_i: the timestamp of the latest event. */
    clock: durable(natural),
    /** How many events the process has had. */
    events: durable(natural),
    /**
     * The latest events that this process knows of, its own and the sends that it received, in the total
     * order ⇒.
     */
    order: list(StampedEvent),
  },
  message: LamportMessage,
  record: LamportRecord,
  command: union({}),
  timers: ['step'],
  parameters: {
    ...activityParameters,
    rememberedEvents: {
      what: 'number of latest events in the total order that a process remembers',
      unit: 'events',
      initial: 8,
      minimum: 2,
      maximum: 1_000,
      valuesToTry: [],
    },
  },
} as const

export class LamportClocks extends machine(schema) {
  start(): void {
    this.awaitStep()
  }

  awaitStep(): void {
    this.host.setTimer('step', drawDelay(this.host, this.parameters))
  }

  /** A spontaneous step: an internal event or a send. */
  timeout(_timer: 'step'): void {
    const peer = drawPeer(this.host, this.parameters)
    if (peer === undefined) this.happen({ kind: 'internal', stamp: this.clock + 1 })
    else this.sendEvent(peer)
    this.awaitStep()
  }

  /** IR2(a): a message carries the timestamp of its send event. */
  sendEvent(to: NodeId): void {
    this.happen({ kind: 'send', to, stamp: this.stampOfSending() })
    this.transmit(to, { kind: 'note', number: this.events, stamp: this.clock })
  }

  receive(from: NodeId, { number, stamp: sent }: LamportMessage): void {
    this.happen({ kind: 'receive', from, number, stamp: this.stampOfReceipt(sent) })
    this.remember({ stamp: sent, node: from })
  }

  /** IR1: each process increments C_i between any two successive events. */
  stampOfSending(): number {
    return this.clock + 1
  }

  /** IR2(b): a receipt's timestamp is no less than the clock, and greater than T_m. */
  stampOfReceipt(sent: number): number {
    return Math.max(this.clock, sent) + 1
  }

  happen(event: LamportRecord): void {
    this.record(event)
    this.remember({ stamp: this.clock, node: this.host.self })
  }

  apply(event: LamportRecord): void {
    this.clock = event.stamp
    this.events += 1
  }

  /** The message waits for its event to be on disk. */
  transmit(to: NodeId, message: LamportMessage): void {
    this.host.send(to, message)
  }

  /** The total order ⇒: by timestamps, with ties broken by an order ≺ of the processes. */
  precedes(a: StampedEvent, b: StampedEvent): boolean {
    return a.stamp < b.stamp || (a.stamp === b.stamp && a.node < b.node)
  }

  /** Inserts an event into the known order, unless it is already there. */
  remember(event: StampedEvent): void {
    let index = this.order.length
    while (index > 0 && this.precedes(event, this.order[index - 1] as StampedEvent)) index -= 1
    const before = this.order[index - 1]
    if (before?.stamp === event.stamp && before.node === event.node) return
    this.order.splice(index, 0, event)
    if (this.order.length > this.parameters.rememberedEvents) this.order.shift()
  }

  /** There are no commands: the processes act by themselves. */
  propose(_command: never): void {}
}
