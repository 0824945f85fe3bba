import { checkDelay } from '../model/host-calls.ts'
import type { Digest, Micros, NodeId, Signature } from '../model/index.ts'
import type { Random } from '../model/random.ts'
import { sha256 } from '../model/sha256.ts'
import type { Clock } from './clock.ts'
import { NodeTimers } from './node-timers.ts'
import { Occupation } from './occupation.ts'
import type { Parcel } from './parcels.ts'
import type { SimulatedNodeParts } from './simulated-node-parts.ts'
import type { World } from './world.ts'

/** The longest delay of a timer, 142 years: a longer one counts as this, and never goes off. */
const maxDelayMicros = 2 ** 52

/** When a timer goes off. Its delay is measured by the clock, if one is given. */
export function deadlineAfter(nowMicros: Micros, delay: Micros, clock?: Clock): Micros {
  const localDelay = Math.min(Math.max(0, Math.round(delay)), maxDelayMicros)
  const deadline = nowMicros + (clock ? clock.globalDelay(localDelay) : localDelay)
  return Math.min(deadline, Number.MAX_SAFE_INTEGER)
}

/**
 * What a simulated node has besides messages and a disk: what it knows of the others, a clock, timers,
 * random numbers, and signatures, hashes and proof of work, which cost it time.
 */
export abstract class NodeServices {
  readonly self: NodeId
  readonly accomplices: readonly NodeId[]
  readonly nodes: readonly NodeId[]
  readonly arena: Map<string, unknown>
  protected readonly ownClock: Clock
  readonly occupation: Occupation
  protected readonly stream: Random
  readonly timers: NodeTimers
  protected readonly world: World

  /** Made when they are asked for: most nodes of a large mesh speak to few. */
  #peers: readonly NodeId[] | undefined = undefined

  constructor(world: World, self: NodeId, parts: SimulatedNodeParts) {
    this.world = world
    this.self = self
    this.accomplices = parts.accomplices
    this.nodes = parts.nodes
    this.arena = parts.arena
    this.ownClock = parts.clock
    this.stream = parts.random
    this.timers = new NodeTimers(world, self, parts.place, parts.nodeClass.schema.timers)
    this.occupation = new Occupation(world, parts.place)
  }

  get clock(): Clock {
    this.world.standingIn?.show(this.self)
    return this.ownClock
  }

  /** Use this to read the drift. Reading `clock` would hand the node back from its stand-in after every slice. */
  get driftPpm(): number {
    return this.ownClock.driftPpm
  }

  get peers(): readonly NodeId[] {
    this.#peers ??= this.world.network.connections.neighboursOf(this.self)
    return this.#peers
  }

  /** A message has reached the node: it is handled now, or when the node has time. */
  abstract arriveParcel(from: NodeId, parcel: Parcel): void

  /** The same as `arriveParcel`, for a parcel or for its parts. */
  arriveMessage(from: NodeId, parcel: Parcel): void
  arriveMessage(from: NodeId, message: unknown, hash: number, sentIn: number): void
  arriveMessage(from: NodeId, content: unknown, hash?: number, sentIn?: number): void {
    if (hash === undefined || sentIn === undefined)
      return this.arriveParcel(from, content as Parcel)
    this.arriveParcel(from, { ...this.world.transmission.parcelOf(content), hash, sentIn })
  }

  now(): Micros {
    return this.ownClock.localNow(this.world.nowMicros)
  }

  setTimer(timer: string, delay: Micros): void {
    checkDelay(timer, delay)
    this.timers.set(timer, deadlineAfter(this.world.nowMicros, delay, this.ownClock))
  }

  cancelTimer(timer: string): void {
    this.timers.cancel(timer)
  }

  random(): number {
    const { journal, options, nowMicros } = this.world
    const value = options.schedule?.draw(this.self, nowMicros) ?? this.stream.next()
    journal?.drawings.push({ node: this.self, timeMicros: nowMicros, value })
    return value
  }

  sign(bytes: Uint8Array): Signature {
    this.occupation.spend(this.world.options.costs.signMicros)
    return this.world.signatures.sign(this.self, bytes)
  }

  verify(node: NodeId, bytes: Uint8Array, signature: Signature): boolean {
    this.occupation.spend(this.world.options.costs.verifyMicros)
    return this.world.signatures.verify(node, bytes, signature)
  }

  hash(bytes: Uint8Array): Digest {
    this.occupation.spend(this.world.options.costs.hashMicros)
    return sha256(bytes)
  }

  mine(nBits: number): void {
    this.world.mining.mine(this.self, nBits)
  }

  stopMining(): void {
    this.world.mining.stop(this.self)
  }

  verifyWork(id: string, nBits: number): boolean {
    return this.world.mining.verifyWork(id, nBits)
  }
}
