import type { AnyNode, FastPath, NodeId } from '../../model/index.ts'
import { noLink } from '../network/connections.ts'
import type { Packet } from '../network/packets.ts'
import type { World } from '../world.ts'
import { FastPathQueue } from './fast-path-queue.ts'
import { type HostParts, HostRows } from './host-rows.ts'

/** A protocol's stand-in at work in one world. Nobody outside sees a node or a host that is out of date. */
export class FastPathDriver {
  readonly fastPath: FastPath<AnyNode>
  readonly queue: FastPathQueue
  readonly #world: World
  readonly #rows: HostRows
  /** By place: the parts of its host while a node is stood in for. */
  readonly #taken: (HostParts | undefined)[]
  /** The nodes that somebody has looked at, and so may have kept. */
  readonly #observed = new Set<NodeId>()

  constructor(world: World, fastPath: FastPath<AnyNode>, queue: FastPathQueue, rows: HostRows) {
    this.fastPath = fastPath
    this.queue = queue
    this.#world = world
    this.#rows = rows
    this.#taken = new Array<undefined>(world.options.nodes).fill(undefined)
  }

  /** A message arrives now. */
  deliver(hostIndex: number, from: NodeId, packet: Packet): void {
    const world = this.#world
    const { message } = packet
    const link = world.network.connections.linkOf(hostIndex, from)
    if (link === noLink || !(this.handles(hostIndex) || this.#takeOver(hostIndex, message))) {
      this.handBack(hostIndex)
      return world.hostAt(hostIndex).arrivePacket(from, packet)
    }
    world.noteDelivery(hostIndex, from, packet)
    if (!this.fastPath.takesAsOldNews(hostIndex, link, message))
      this.receive(hostIndex, from, link, message)
  }

  handles(hostIndex: number): boolean {
    return this.#taken[hostIndex] !== undefined
  }

  /** A node that is stood in for gets news. */
  receive(to: NodeId, from: NodeId, link: number, message: unknown): void {
    const handling = this.fastPath.receive(to, from, link, message)
    if (handling === 'done') return
    // Somebody may have looked at the node in the middle of its step.
    if (handling === 'recorded' && this.handles(to)) this.#rows.startSync(to)
    else this.#world.hostAt(to).finishFastPathStep(handling, from, message)
  }

  /** Returns whether the stand-in has handled a timer. */
  timeout(hostIndex: number, timer: number): boolean {
    return this.handles(hostIndex) && this.fastPath.timeout(hostIndex, timer)
  }

  /** A sync has ended. */
  synced(hostIndex: number, life: number): void {
    if (!this.#rows.synced(hostIndex, life)) this.#world.hostAt(hostIndex).synced(life)
  }

  /** Brings a node and its host up to date. Its class handles what comes next. */
  handBack(hostIndex: number): void {
    const parts = this.#taken[hostIndex]
    if (parts === undefined) return
    this.#taken[hostIndex] = undefined
    this.#rows.writeBack(hostIndex, parts, this.fastPath.handBack(hostIndex))
  }

  /** Somebody is about to look at a node, its clock or its disk. */
  observe(id: NodeId): void {
    this.handBack(id)
    this.#observed.add(id)
  }

  /** Code from outside is about to run, and may use what it has kept. */
  flushObservedNodes(): void {
    for (const id of this.#observed) this.handBack(id)
  }

  #takeOver(id: NodeId, message: unknown): boolean {
    const parts = this.#world.options.byzantine.has(id)
      ? undefined
      : this.#world.hostAt(id).partsIfFree()
    if (!parts || !HostRows.canHold(parts) || !this.fastPath.takeOver(parts.node, message))
      return false
    this.#rows.read(id, parts)
    this.#taken[id] = parts
    return true
  }

  /** @deprecated Use `queue`. */
  get wave(): FastPathQueue {
    return this.queue
  }

  /** @deprecated Use `handles`. */
  standsInFor(hostIndex: number): boolean {
    return this.handles(hostIndex)
  }

  /** @deprecated Use `observe`. */
  show(id: NodeId): void {
    this.observe(id)
  }

  /** @deprecated Use `flushObservedNodes`. */
  showAgain(): void {
    this.flushObservedNodes()
  }
}

/**
 * Undefined where the class must handle every message: if somebody looks at every step, if steps are listed,
 * if messages are copied or frozen, or if they may have to wait for a busy node.
 */
export function fastPathDriverOf(world: World): FastPathDriver | undefined {
  const { options } = world
  const { protocol, checkers, costs } = options
  if ((options.fastPath ?? options.standIn) === false || options.schedule || options.recordSendings)
    return undefined
  if (options.verifyFold || checkers.some(({ stepped, written }) => stepped ?? written))
    return undefined
  if (options.passing !== 'reference' || Object.values(costs).some((cost) => cost > 0))
    return undefined
  const queue = new FastPathQueue(world)
  const rows = new HostRows(world, queue)
  const fastPath = protocol.fastPath?.(options.node, rows)
  return fastPath && new FastPathDriver(world, fastPath, queue, rows)
}
