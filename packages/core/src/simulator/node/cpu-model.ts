import type { Micros, NodeId } from '../../model/index.ts'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { Packet } from '../network/packets.ts'
import type { Request } from '../network/transmission.ts'
import type { World } from '../world.ts'
import { Fifo } from './fifo.ts'

/** What a node was sent: it is handled at once, or waits while the node is busy or paused. */
export type Arrival =
  | { readonly kind: 'message'; readonly from: NodeId; readonly packet: Packet }
  | { readonly kind: 'request'; readonly request: Request }

/** What keeps a node busy: it handles one thing after another, and what comes meanwhile waits for its turn. */
export class CpuModel {
  /** How many times longer than usual everything takes. */
  slowness = 1
  /** When what the current step sends leaves the node. */
  departureMicros: Micros = 0
  readonly #world: World
  readonly #hostIndex: number
  /** The node is occupied until then by what it has begun. */
  #busyUntilMicros: Micros = 0
  /** What waits while the node is busy or paused, in order of arrival. */
  readonly #inbox = new Fifo<Arrival>()
  /** Whether the turn of the first in the inbox is in the world's queue. */
  #turnIsSet = false

  constructor(world: World, hostIndex: number) {
    this.#world = world
    this.#hostIndex = hostIndex
  }

  get busy(): boolean {
    return this.#busyUntilMicros > this.#world.nowMicros
  }

  /** Whether the node may handle what arrives now, unless it is paused. */
  get free(): boolean {
    return !this.busy && this.#inbox.size === 0
  }

  /** A step begins, which interrupts what the node is busy with. */
  beginStep(): void {
    this.departureMicros = this.#world.nowMicros
  }

  /** Lets the current step take longer. */
  spend(micros: Micros): void {
    this.departureMicros += Math.round(micros * this.slowness)
    this.#busyUntilMicros = Math.max(this.#busyUntilMicros, this.departureMicros)
  }

  wait(arrival: Arrival): void {
    this.#inbox.push(arrival)
  }

  /** The turn of the first that waits has come: takes it out, if the node has time. */
  takeTurn(paused: boolean): Arrival | undefined {
    this.#turnIsSet = false
    return this.busy || paused ? undefined : this.#inbox.shift()
  }

  /** Schedules the turn of the first that waits, in this life of the node. */
  setTurn(life: number): void {
    if (this.#turnIsSet || this.#inbox.size === 0) return
    const turn = Math.max(this.#world.nowMicros, this.#busyUntilMicros)
    this.#world.wheel.schedule(turn, queuedKind.turn, this.#hostIndex, life, 0, undefined)
    this.#turnIsSet = true
  }

  /** The node died, and what waited for it is lost. */
  end(): void {
    this.#inbox.clear()
    this.#turnIsSet = false
    this.#busyUntilMicros = this.#world.nowMicros
  }
}
