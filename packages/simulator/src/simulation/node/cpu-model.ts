import type { Micros, NodeId } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { Packet } from '../network/packets.ts'
import type { Request } from '../network/transmission.ts'
import { Fifo } from './fifo.ts'
import type { SimulatorForNodes } from './simulator-for-nodes.ts'

/** A message or request that has reached a node. It waits while the node is busy or paused. */
export type Arrival =
  | { readonly kind: 'message'; readonly from: NodeId; readonly packet: Packet }
  | { readonly kind: 'request'; readonly request: Request }

/**
 * The CPU model of a node. It handles one message at a time, and messages that arrive while it is busy are
 * queued.
 */
export class CpuModel {
  /** A fault: the factor by which all computation is slowed down. */
  slowness = 1
  /** The time at which the current step's messages leave the node. */
  departureMicros: Micros = 0
  /** @internal The CPU time that all steps have taken. */
  spentMicros: Micros = 0
  readonly #simulator: SimulatorForNodes
  readonly #hostIndex: number
  /** The node is busy until this time. */
  #busyUntilMicros: Micros = 0
  /** The messages and requests that wait while the node is busy or paused, in order of arrival. */
  readonly #inbox = new Fifo<Arrival>()
  /** Whether an event to handle the head of the inbox is scheduled. */
  #turnIsSet = false

  constructor(simulator: SimulatorForNodes, hostIndex: number) {
    this.#simulator = simulator
    this.#hostIndex = hostIndex
  }

  get busy(): boolean {
    return this.#busyUntilMicros > this.#simulator.nowMicros
  }

  /** Whether the node can handle an arrival at once, unless it is paused. */
  get free(): boolean {
    return !this.busy && this.#inbox.size === 0
  }

  /** @internal The number of messages and requests in the inbox. */
  get waiting(): number {
    return this.#inbox.size
  }

  /** @internal */
  waitingMessages(): Extract<Arrival, { kind: 'message' }>[] {
    return this.#inbox.toArray().filter((arrival) => arrival.kind === 'message')
  }

  /** Starts a step, which preempts whatever the node is busy with. */
  beginStep(): void {
    this.departureMicros = this.#simulator.nowMicros
  }

  /** Charges CPU time to the current step. */
  spend(micros: Micros): void {
    const takenMicros = Math.round(micros * this.slowness)
    this.spentMicros += takenMicros
    this.departureMicros += takenMicros
    this.#busyUntilMicros = Math.max(this.#busyUntilMicros, this.departureMicros)
  }

  wait(arrival: Arrival): void {
    this.#inbox.push(arrival)
  }

  /** Removes the head of the inbox, unless the node is busy or paused. */
  takeTurn(paused: boolean): Arrival | undefined {
    this.#turnIsSet = false
    return this.busy || paused ? undefined : this.#inbox.shift()
  }

  /** Schedules an event to handle the head of the inbox, in this incarnation of the node. */
  setTurn(life: number): void {
    if (this.#turnIsSet || this.#inbox.size === 0) return
    const turn = Math.max(this.#simulator.nowMicros, this.#busyUntilMicros)
    this.#simulator.wheel.schedule(turn, queuedKind.turn, this.#hostIndex, life, 0, undefined)
    this.#turnIsSet = true
  }

  /** Drops the inbox when the node crashes. */
  end(): void {
    this.#inbox.clear()
    this.#turnIsSet = false
    this.#busyUntilMicros = this.#simulator.nowMicros
  }
}
