import type { AnyNode, NodeId } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { Packet } from '../network/packets.ts'
import type { Simulator } from '../simulator.ts'

/** For each message kind, this many of the first messages are kept, and as many of the latest. */
const sampleSize = 3

interface Received {
  readonly from: NodeId
  readonly packet: Packet
}

/** Some of the messages of one kind that a node received between a start and a crash. */
interface Sample {
  readonly incarnation: AnyNode | undefined
  readonly first: Received[]
  readonly latest: Received[]
}

/**
 * Keeps a few of the messages that each node has received, for the fault `redeliver`. The first ones after a
 * start matter because volatile counters restart after a crash: a restarted node reuses their numbers, and
 * may mistake an old reply for a new one.
 */
export class OldMessages {
  readonly #simulator: Simulator
  /** By node and kind of message: the two latest samples, the older one first. */
  readonly #samples: Map<number, Sample[]>[]

  constructor(simulator: Simulator) {
    this.#simulator = simulator
    this.#samples = simulator.hosts.map(() => new Map())
    simulator.deliveryListeners.push((to, from, packet) => this.#keep(to, { from, packet }))
  }

  /** Redelivers the kept messages to a node now. */
  redeliver(to: NodeId): void {
    const { wheel, nowMicros } = this.#simulator
    for (const { from, packet } of [...(this.#samples[to]?.values() ?? [])].flatMap(messagesOf))
      wheel.schedule(nowMicros, queuedKind.deliver, to, from, 0, packet)
  }

  #keep(to: NodeId, received: Received): void {
    const { from, packet } = received
    // A message from a node to itself does not cross the network.
    if (from === to) return
    const byKind = this.#samples[to] as Map<number, Sample[]>
    const samples = byKind.get(packet.kind) ?? []
    const isKept = (one: Received) => one.packet === packet && one.from === from
    if (samples.some(({ first, latest }) => first.some(isKept) || latest.some(isKept))) return
    const { node: incarnation } = this.#simulator.hostOf(to)
    const sample = samples.at(-1)
    if (!sample || sample.incarnation !== incarnation) {
      const begun = { incarnation, first: [received], latest: [] }
      byKind.set(packet.kind, [...samples.slice(-1), begun])
    } else if (sample.first.length < sampleSize) sample.first.push(received)
    else if (sample.latest.push(received) > sampleSize) sample.latest.shift()
  }
}

function messagesOf(samples: readonly Sample[]): Received[] {
  return samples.flatMap(({ first, latest }) => [...first, ...latest])
}
