/**
 * Vector clocks, as in Colin Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial
 * Ordering" (Australian Computer Science Conference, 1988), and Friedemann Mattern, "Virtual Time and
 * Global States of Distributed Systems" (Workshop on Parallel and Distributed Algorithms, 1989).
 *
 * Model: as for Lamport's clocks. Processes take steps independently and send messages, which may be
 * lost, duplicated, delayed and reordered; processes crash and recover from their disks; there are no
 * Byzantine faults. Any number may crash. Nothing depends on time.
 *
 * Each process counts the events of every process that it knows of, and messages carry the counts. So
 * timestamps capture the causal order exactly:
 *
 *   a → b if and only if V(a) < V(b),
 *
 * and two events are concurrent if neither timestamp is less than the other. The price is one number
 * for each process in every message, and it cannot be less (Charron-Bost 1991).
 *
 * The papers have no crashes. Here an event has happened once it is on disk, with its timestamp, and no
 * message is sent before that. So a crash undoes only what nobody has counted.
 */

import {
  durable,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  oneOf,
  union,
} from '@quorate/protocol-api'
import { activityParameters, drawDelay, drawPeer } from './activity.ts'

/** A vector timestamp: for each process, the number of its events in the stamped event's causal past. */
const Vector = list(natural)

const VectorMessage = union({
  /**
   * `number` identifies the send event within its process. It is for observers; the timestamp contains it
   * too.
   */
  note: { number: natural, stamp: Vector },
})
export type VectorMessage = Infer<typeof VectorMessage>

/** The causal relation of two events, according to their timestamps. */
const Relation = oneOf('before', 'after', 'concurrent')
export type Relation = Infer<typeof Relation>

/** The events of a process, each with its timestamp. An event that is not on disk has not happened. */
const VectorRecord = union({
  internal: { stamp: Vector },
  send: { to: nodeId, stamp: Vector },
  /**
   * The receipt of the message that node `from` sent in its event `number`, with the relation of that send to
   * the event before the receipt: before, after or concurrent.
   */
  receive: { from: nodeId, number: natural, sending: Relation, stamp: Vector },
})
export type VectorRecord = Infer<typeof VectorRecord>

const schema = {
  state: {
    /** The timestamp of the latest event; empty before the first. */
    clock: durable(Vector),
    /** How many events the process has had. */
    events: durable(natural),
    /** The number of messages received, by the relation of their send to this process's latest event. */
    receivedBefore: durable(natural),
    receivedAfter: durable(natural),
    receivedConcurrent: durable(natural),
  },
  message: VectorMessage,
  record: VectorRecord,
  command: union({}),
  timers: ['step'],
  parameters: activityParameters,
} as const

export class VectorClocks extends machine(schema) {
  start(): void {
    this.awaitStep()
  }

  awaitStep(): void {
    this.host.setTimer('step', drawDelay(this.host, this.parameters))
  }

  /** A spontaneous step: an internal event or a send. */
  timeout(_timer: 'step'): void {
    const peer = drawPeer(this.host, this.parameters)
    if (peer === undefined) this.record({ kind: 'internal', stamp: this.ticked(this.now) })
    else this.sendEvent(peer)
    this.awaitStep()
  }

  sendEvent(to: NodeId): void {
    this.record({ kind: 'send', to, stamp: this.ticked(this.now) })
    this.transmit(to, { kind: 'note', number: this.events, stamp: this.clock })
  }

  receive(from: NodeId, { number, stamp: sent }: VectorMessage): void {
    const sending = this.relation(sent, this.now)
    this.record({ kind: 'receive', from, number, sending, stamp: this.stampOfReceipt(sent, from) })
  }

  /** The current clock, which is all zero before the first event. */
  get now(): readonly number[] {
    return this.events > 0 ? this.clock : this.host.nodes.map(() => 0)
  }

  /** Each process increments its own entry between any two successive events. */
  ticked(vector: readonly number[]): number[] {
    return vector.map((count, process) => (process === this.host.self ? count + 1 : count))
  }

  /** A receipt's causal past includes those of the send and of the receiver. */
  stampOfReceipt(sent: readonly number[], _from: NodeId): number[] {
    return this.ticked(this.merged(sent))
  }

  /** The supremum of the clock and a timestamp: their element-wise maximum. */
  merged(sent: readonly number[]): number[] {
    return this.now.map((count, process) => Math.max(count, sent[process] as number))
  }

  /** The causal relation of the first timestamp's event to the second's. */
  relation(a: readonly number[], b: readonly number[]): Relation {
    if (vectorLess(a, b)) return 'before'
    return vectorLess(b, a) ? 'after' : 'concurrent'
  }

  /** The message waits for its event to be on disk. */
  transmit(to: NodeId, message: VectorMessage): void {
    this.host.send(to, message)
  }

  apply(event: VectorRecord): void {
    this.clock = [...event.stamp]
    this.events += 1
    if (event.kind !== 'receive') return
    switch (event.sending) {
      case 'before':
        this.receivedBefore += 1
        return
      case 'after':
        this.receivedAfter += 1
        return
      case 'concurrent':
        this.receivedConcurrent += 1
        return
    }
  }

  /** There are no commands: the processes act by themselves. */
  propose(_command: never): void {}
}

/** Whether u < v: u ≤ v in every entry, and they differ (Mattern 1989). */
export function vectorLess(u: readonly number[], v: readonly number[]): boolean {
  let differ = false
  for (let i = 0; i < u.length; i += 1) {
    const [left, right] = [u[i] as number, v[i] as number]
    if (left > right) return false
    if (left < right) differ = true
  }
  return differ
}
