import type { AnyNode, FastPath, NodeId } from '@quorate/protocol-api'
import { noLink } from '../network/connections.ts'
import type { Packet } from '../network/packets.ts'
import type { SimulatedNode } from '../node/simulated-node.ts'
import { FastPathQueue, type SimulatorForQueue } from './fast-path-queue.ts'
import { type HostParts, HostRows } from './host-rows.ts'

/** The part of a `Simulator` that the driver uses. */
interface SimulatorForDriver extends SimulatorForQueue {
  hostAt(hostIndex: number): SimulatedNode
}

/**
 * Runs a protocol's fast path in one simulator. It writes a node's state back before any other code can see it,
 * so nothing ever sees a stale node or host.
 */
export class FastPathDriver {
  readonly fastPath: FastPath<AnyNode>
  readonly queue: FastPathQueue
  readonly #simulator: SimulatorForDriver
  readonly #rows: HostRows
  /** By host index, the parts of each host that the fast path currently handles. */
  readonly #taken: (HostParts | undefined)[]
  /** The nodes that other code has read, and may still hold a reference to. */
  readonly #observed = new Set<NodeId>()

  constructor(
    simulator: SimulatorForDriver,
    fastPath: FastPath<AnyNode>,
    queue: FastPathQueue,
    rows: HostRows,
  ) {
    this.fastPath = fastPath
    this.queue = queue
    this.#simulator = simulator
    this.#rows = rows
    this.#taken = new Array<undefined>(simulator.options.nodes).fill(undefined)
  }

  /** Delivers a message now. */
  deliver(hostIndex: number, from: NodeId, packet: Packet): void {
    const simulator = this.#simulator
    const { message } = packet
    const link = simulator.network.connections.linkOf(hostIndex, from)
    if (link === noLink || !(this.handles(hostIndex) || this.#takeOver(hostIndex, message))) {
      this.handBack(hostIndex)
      return simulator.hostAt(hostIndex).arrivePacket(from, packet)
    }
    simulator.noteDelivery(hostIndex, from, packet)
    if (!this.fastPath.takesAsOldNews(hostIndex, link, message))
      this.receive(hostIndex, from, link, message)
  }

  handles(hostIndex: number): boolean {
    return this.#taken[hostIndex] !== undefined
  }

  /** Passes a message with new information to a node on the fast path. */
  receive(to: NodeId, from: NodeId, link: number, message: unknown): void {
    const handling = this.fastPath.receive(to, from, link, message)
    if (handling === 'done') return
    // An observer may have read the node during the step, which takes it off the fast path.
    if (handling === 'recorded' && this.handles(to)) this.#rows.startSync(to)
    else this.#simulator.hostAt(to).finishFastPathStep(handling, from, message)
  }

  /** Returns whether the fast path handled the timeout. */
  timeout(hostIndex: number, timer: number): boolean {
    return this.handles(hostIndex) && this.fastPath.timeout(hostIndex, timer)
  }

  /** Completes an fsync. */
  synced(hostIndex: number, life: number): void {
    if (!this.#rows.synced(hostIndex, life)) this.#simulator.hostAt(hostIndex).synced(life)
  }

  /** Writes the fast-path state back to a node and its host. The protocol's class handles the next event. */
  handBack(hostIndex: number): void {
    const parts = this.#taken[hostIndex]
    if (parts === undefined) return
    this.#taken[hostIndex] = undefined
    this.#rows.writeBack(hostIndex, parts, this.fastPath.handBack(hostIndex))
  }

  /** Called before other code reads a node, its clock or its disk. */
  observe(id: NodeId): void {
    this.handBack(id)
    this.#observed.add(id)
  }

  /** Writes fast-path state back to the nodes that callers may still hold. Called before their code runs. */
  flushObservedNodes(): void {
    for (const id of this.#observed) this.handBack(id)
  }

  #takeOver(id: NodeId, message: unknown): boolean {
    const parts = this.#simulator.options.byzantine.has(id)
      ? undefined
      : this.#simulator.hostAt(id).partsIfFree()
    if (!parts || !HostRows.canHold(parts) || !this.fastPath.takeOver(parts.node, message))
      return false
    this.#rows.read(id, parts)
    this.#taken[id] = parts
    return true
  }
}

/**
 * Undefined if the protocol's class must handle every message: if a checker observes every step, steps are
 * listed, messages are copied or frozen, or messages may have to wait for a busy node.
 */
export function fastPathDriverOf(simulator: SimulatorForDriver): FastPathDriver | undefined {
  const { options } = simulator
  const { protocol, checkers, costs } = options
  if (options.fastPath === false || options.schedule || options.recordSendings) return undefined
  if (options.verifyFold || checkers.some(({ stepped, written }) => stepped ?? written))
    return undefined
  if (options.passing !== 'reference' || Object.values(costs).some((cost) => cost > 0))
    return undefined
  const queue = new FastPathQueue(simulator)
  const rows = new HostRows(simulator, queue)
  const fastPath = protocol.fastPath?.(options.node, rows)
  return fastPath && new FastPathDriver(simulator, fastPath, queue, rows)
}
