import type { AnyNode, FastPath, Micros, NodeId } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import { ScheduledEvent } from '../event-queue/scheduled-event.ts'
import type { PlanOnLinks } from '../network/calm-links.ts'
import { meanLatency } from '../network/latency.ts'
import type { Network } from '../network/network.ts'
import type { Packet } from '../network/packets.ts'
import type { SimulatorForNodes } from '../node/simulator-for-nodes.ts'
import { eventCode } from '../trace.ts'
import { noRow, RowQueue } from './row-queue.ts'

/** The part of a `Simulator` that the queue uses. The queue advances the time while it runs its own events. */
export interface SimulatorForQueue extends SimulatorForNodes {
  nowMicros: Micros
  readonly stopped: boolean
  endEvent(): void
}

/** The part of a `FastPathDriver` that handles the queue's events. */
interface EventHandler {
  readonly fastPath: FastPath<AnyNode>
  handles(hostIndex: number): boolean
  deliver(hostIndex: number, from: NodeId, packet: Packet): void
  receive(to: NodeId, from: NodeId, link: number, message: unknown): void
  synced(hostIndex: number, life: number): void
}

// The cells of a row. `a` is as in a `ScheduledEvent`, and `b` is the link back to the sender.
const sequenceAt = 2
const nodeAt = 3
const aAt = 4
const bAt = 5
const packetAt = 6

/** The packet number of a row that completes an fsync. */
const noPacket = -1
/** The queue holds at most this many distinct messages, until it next runs empty. */
const maxPackets = 64

/**
 * The event queue of the fast path on a fault-free network: its messages and its fsync completions.
 *
 * The events are rows of numbers, kept apart from the timing wheel, and have their own short loop. Objects
 * would evict the nodes from the CPU cache. Events run in the same order as if they were all in the wheel,
 * and those that do not fit here go to the wheel.
 *
 * `send` and `run` are arrow functions, and the fields that they read use `declare`, here and in the parts.
 * Each field is then written once, and V8 compiles it as a constant.
 */
export class FastPathQueue {
  declare private readonly simulator: SimulatorForQueue
  declare private readonly rows: RowQueue
  declare private readonly plan: PlanOnLinks
  declare private readonly connections: Network['connections']
  declare private readonly arrivalMicros: Float64Array
  #packets: Packet[] = []
  /** The times in rows are relative to this, so that they fit into 32 bits. */
  #originMicros: Micros = Number.NaN

  constructor(simulator: SimulatorForQueue) {
    this.simulator = simulator
    this.rows = queueFor(simulator.network)
    this.plan = simulator.network.planOnCalmLinks(simulator)
    this.connections = simulator.network.connections
    this.arrivalMicros = simulator.network.arrivalMicros
  }

  /** The time of the first event; Infinity if the queue is empty. */
  get firstMicros(): Micros {
    const rows = this.rows
    if (rows.size === 0) return Number.POSITIVE_INFINITY
    return this.#originMicros + rows.timeOf(rows.first())
  }

  /** Sends a message on the first `count` of a node's `links`. */
  readonly send = (from: NodeId, links: Int32Array, count: number, message: unknown): void => {
    const { transmission, wheel } = this.simulator
    const { connections, arrivalMicros } = this
    const rows = this.rows
    if (rows.size === 0) this.#begin()
    const number = transmission.isUndisturbed ? this.#numberOf(message) : noPacket
    if (number === noPacket) return this.#sendOneByOne(from, links, count, message)
    const packet = this.#packets[number] as Packet
    transmission.count(packet, count)
    this.plan(from, links, count, packet.bytes)
    const { horizon } = rows
    for (let i = 0; i < count; i++) {
      const to = connections.receiverOf(links[i] as number)
      const linkBack = connections.reverseOf(links[i] as number)
      const time = (arrivalMicros[i] as number) - this.#originMicros
      const row = time < horizon ? rows.add(time | 0) : noRow
      if (row !== noRow) this.#fill(row, to, from, linkBack, number)
      else wheel.schedule(arrivalMicros[i] as number, queuedKind.deliver, to, from, 0, packet)
    }
  }

  /** Schedules the completion of a node's fsync after this delay. */
  addSync(takesMicros: Micros, hostIndex: number, life: number): void {
    const { wheel, nowMicros } = this.simulator
    const rows = this.rows
    if (rows.size === 0) this.#begin()
    const time = nowMicros + takesMicros - this.#originMicros
    const row = time < rows.horizon ? rows.add(time | 0) : noRow
    if (row !== noRow) this.#fill(row, hostIndex, life, 0, noPacket)
    else wheel.schedule(nowMicros + takesMicros, queuedKind.sync, hostIndex, life, 0, undefined)
  }

  /** Runs events until the wheel has an earlier one, the simulator stops, or a limit is reached. */
  readonly run = (driver: EventHandler, limitMicros: Micros, lastEvent: number): void => {
    const simulator = this.simulator
    const { wheel, trace } = simulator
    const { fastPath } = driver
    const rows = this.rows
    if (rows.size > 0) wheel.lookAhead()
    while (rows.size > 0 && trace.length < lastEvent && !simulator.stopped) {
      const row = rows.first()
      const micros = this.#originMicros + rows.timeOf(row)
      if (micros > limitMicros || micros > wheel.idleUntil) return
      rows.remove(row)
      if (micros === wheel.idleUntil) {
        this.#giveToWheel(row)
        continue
      }
      wheel.time = micros
      simulator.nowMicros = micros
      const { cells } = rows
      const node = cells[row + nodeAt] as number
      const a = cells[row + aAt] as number
      const b = cells[row + bAt] as number
      const number = cells[row + packetAt] as number
      const packet = number === noPacket ? undefined : this.#packets[number]
      if (packet === undefined) driver.synced(node, a)
      else if (!driver.handles(node)) driver.deliver(node, a, packet)
      else {
        const { kind, hash, message } = packet
        trace.addInHalves(
          eventCode.deliver,
          micros | 0,
          (micros / 2 ** 32) | 0,
          node,
          a,
          kind,
          hash,
        )
        if (!fastPath.takesAsOldNews(node, b, message)) driver.receive(node, a, b, message)
      }
      simulator.endEvent()
    }
  }

  #begin(): void {
    this.#originMicros = this.simulator.nowMicros
    this.#packets = []
    this.rows.rewind()
  }

  #numberOf(message: unknown): number {
    const packets = this.#packets
    for (let number = packets.length - 1; number >= 0; number--)
      if ((packets[number] as Packet).message === message) return number
    if (packets.length === maxPackets) return noPacket
    return packets.push(this.simulator.transmission.packetOf(message)) - 1
  }

  #fill(row: number, node: number, a: number, b: number, packet: number): void {
    const { cells } = this.rows
    cells[row + sequenceAt] = this.simulator.wheel.nextSequence++
    cells[row + nodeAt] = node
    cells[row + aAt] = a
    cells[row + bAt] = b
    cells[row + packetAt] = packet
  }

  #sendOneByOne(from: NodeId, links: Int32Array, count: number, message: unknown): void {
    const { network, transmission, trace, nowMicros } = this.simulator
    for (let i = 0; i < count; i++) {
      const to = network.connections.receiverOf(links[i] as number)
      transmission.message(from, from, to, message, nowMicros, trace.current, nowMicros)
    }
  }

  /** The wheel may have events at the same time as this row, so let the wheel order them. */
  #giveToWheel(row: number): void {
    const { wheel } = this.simulator
    const cell = (at: number) => this.rows.cells[row + at] as number
    const packet = this.#packets[cell(packetAt)]
    const kind = packet ? queuedKind.deliver : queuedKind.sync
    // The row has only the lowest 32 bits of its sequence number.
    const sequence = wheel.nextSequence - ((wheel.nextSequence - cell(sequenceAt)) >>> 0)
    wheel.insert(
      new ScheduledEvent(wheel.idleUntil, sequence, kind, cell(nodeAt), cell(aAt), 0, packet),
    )
  }
}

/** A queue with a few slots per link, whose horizon is a few dozen latencies. */
function queueFor({ profile, connections }: Network): RowQueue {
  const bitsOf = (number: number) => 32 - Math.clz32(Math.min(2 ** 29, number))
  const models = profile.latency.flat()
  const latencyMicros = models.reduce((sum, model) => sum + meanLatency(model), 0) / models.length
  const slotBits = Math.max(8, Math.min(20, bitsOf(4 * connections.linkNumbers)))
  return new RowQueue(slotBits, Math.max(0, bitsOf(64 * latencyMicros) - slotBits))
}
