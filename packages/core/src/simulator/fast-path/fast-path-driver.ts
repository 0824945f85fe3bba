import type { AnyNode, FastPath, NodeId } from '../../model/index.ts'
import { noLink } from '../network/connections.ts'
import type { Parcel } from '../parcels.ts'
import type { World } from '../world.ts'
import { FastPathQueue } from './fast-path-queue.ts'
import { type HostParts, HostRows } from './host-rows.ts'

/** A protocol's stand-in at work in one world. Nobody outside sees a node or a host that is out of date. */
export class FastPathDriver {
  readonly fastPath: FastPath<AnyNode>
  readonly wave: FastPathQueue
  readonly #world: World
  readonly #rows: HostRows
  /** By place: the parts of its host while a node is stood in for. */
  readonly #taken: (HostParts | undefined)[]
  /** The nodes that somebody has looked at, and so may have kept. */
  readonly #seen = new Set<NodeId>()

  constructor(world: World, fastPath: FastPath<AnyNode>, wave: FastPathQueue, rows: HostRows) {
    this.fastPath = fastPath
    this.wave = wave
    this.#world = world
    this.#rows = rows
    this.#taken = new Array<undefined>(world.options.nodes).fill(undefined)
  }

  /** A message arrives now. */
  deliver(place: number, from: NodeId, parcel: Parcel): void {
    const world = this.#world
    const { message } = parcel
    const link = world.network.connections.linkOf(place, from)
    if (link === noLink || !(this.standsInFor(place) || this.#takeOver(place, message))) {
      this.handBack(place)
      return world.hostAt(place).arriveParcel(from, parcel)
    }
    world.noteDelivery(place, from, parcel)
    if (!this.fastPath.takesAsOldNews(place, link, message))
      this.receive(place, from, link, message)
  }

  standsInFor(place: number): boolean {
    return this.#taken[place] !== undefined
  }

  /** A node that is stood in for gets news. */
  receive(to: NodeId, from: NodeId, link: number, message: unknown): void {
    const handling = this.fastPath.receive(to, from, link, message)
    if (handling === 'done') return
    // Somebody may have looked at the node in the middle of its step.
    if (handling === 'recorded' && this.standsInFor(to)) this.#rows.startSync(to)
    else this.#world.hostAt(to).afterStandIn(handling, from, message)
  }

  /** Returns whether the stand-in has handled a timer. */
  timeout(place: number, timer: number): boolean {
    return this.standsInFor(place) && this.fastPath.timeout(place, timer)
  }

  /** A sync has ended. */
  synced(place: number, life: number): void {
    if (!this.#rows.synced(place, life)) this.#world.hostAt(place).synced(life)
  }

  /** Brings a node and its host up to date. Its class handles what comes next. */
  handBack(place: number): void {
    const parts = this.#taken[place]
    if (parts === undefined) return
    this.#taken[place] = undefined
    this.#rows.writeBack(place, parts, this.fastPath.handBack(place))
  }

  /** Somebody is about to look at a node, its clock or its disk. */
  show(id: NodeId): void {
    this.handBack(id)
    this.#seen.add(id)
  }

  /** Code from outside is about to run, and may use what it has kept. */
  showAgain(): void {
    for (const id of this.#seen) this.handBack(id)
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
  const wave = new FastPathQueue(world)
  const rows = new HostRows(world, wave)
  const fastPath = protocol.fastPath?.(options.node, rows)
  return fastPath && new FastPathDriver(world, fastPath, wave, rows)
}
