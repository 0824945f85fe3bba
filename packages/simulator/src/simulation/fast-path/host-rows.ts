import { nextInRow, type Random, type RandomState } from '@quorate/primitives/random'
import type { FastPathHost, Micros, NodeId, Output, Type } from '@quorate/protocol-api'
import type { Timer } from '../event-queue/timing-wheel.ts'
import type { Clock } from '../node/clock.ts'
import { type Disk, syncMicrosOf } from '../node/disk.ts'
import { deadlineAfter } from '../node/node-services.ts'
import type { SimulatorForNodes } from '../node/simulator-for-nodes.ts'
import { eventCode } from '../trace.ts'
import type { FastPathQueue } from './fast-path-queue.ts'

/** The objects that a row replaces. */
export interface HostParts {
  readonly clock: Clock
  readonly disk: Disk
  readonly random: Random
  readonly firstTimer: Timer
  readonly life: number
}

// The cells of a row. The first two are random streams.
const randomAt = 0
const diskRandomAt = 6
const firstTimerAt = 12
const lifeAt = 13
const positionAt = 14
const diskAt = 15
const rowLength = 16

// The state of the disk's last record.
const idle = 0
const appended = 1
const syncing = 2

/**
 * The hosts of the nodes on the fast path, as one row of numbers each. A `SimulatedNode` with its parts is
 * about twenty objects, and in a large network none of them is in the CPU cache when the next block arrives.
 */
export class HostRows implements FastPathHost {
  readonly connections: FastPathHost['connections']
  readonly #simulator: SimulatorForNodes
  readonly #queue: FastPathQueue
  readonly #cells: Int32Array
  readonly #clockOffsetsMicros: Float64Array
  /** The record that was persisted last. All nodes persist the same one. */
  #record: unknown = undefined
  #recordBytes = 0

  constructor(simulator: SimulatorForNodes, queue: FastPathQueue) {
    this.connections = simulator.network.connections
    this.#simulator = simulator
    this.#queue = queue
    this.#cells = new Int32Array(simulator.options.nodes * rowLength)
    this.#clockOffsetsMicros = new Float64Array(simulator.options.nodes)
  }

  /** A row cannot represent faults or unfinished work. */
  static canHold({ clock, disk }: HostParts): boolean {
    return disk.isSynced && clock.driftPpm === 0 && disk.slowness === 1 && !disk.lying
  }

  read(id: NodeId, { clock, disk, random, firstTimer, life }: HostParts): void {
    const { nowMicros } = this.#simulator
    const row = [...random.state(), ...disk.random.state(), firstTimer, life, disk.position, idle]
    this.#cells.set(row, id * rowLength)
    this.#clockOffsetsMicros[id] = clock.localNow(nowMicros) - nowMicros
  }

  /** @param records those that were persisted since `read` */
  writeBack(id: NodeId, { disk, random }: HostParts, records: readonly unknown[]): void {
    const row = id * rowLength
    const doing = this.#cells[row + diskAt]
    disk.appendSynced(doing === idle ? records : records.slice(0, -1))
    if (doing !== idle) disk.append(records.at(-1), this.#recordBytes)
    // The completion of that fsync is already queued, and its random draw is undone below.
    if (doing === syncing) disk.startSync(0)
    random.become(this.#streamAt(row + randomAt))
    disk.random.become(this.#streamAt(row + diskRandomAt))
    this.#cells[row + diskAt] = idle
  }

  #streamAt(at: number): RandomState {
    const word = (index: number) => this.#cells[at + index] as number
    return [word(0), word(1), word(2), word(3), word(4), word(5)]
  }

  sendOnLinks(from: NodeId, links: Int32Array, count: number, message: unknown): void {
    this.#queue.send(from, links, count, message)
  }

  now(id: NodeId): Micros {
    return this.#simulator.nowMicros + (this.#clockOffsetsMicros[id] as number)
  }

  random(id: NodeId): number {
    return nextInRow(this.#cells, id * rowLength + randomAt)
  }

  setTimer(id: NodeId, timer: number, delay: Micros): void {
    const { wheel, nowMicros } = this.#simulator
    const first = this.#cells[id * rowLength + firstTimerAt] as Timer
    wheel.setTimer(first + timer, deadlineAfter(nowMicros, delay))
  }

  cancelTimer(id: NodeId, timer: number): void {
    this.#simulator.wheel.cancelTimer((this.#cells[id * rowLength + firstTimerAt] as Timer) + timer)
  }

  isSyncing(id: NodeId): boolean {
    return this.#cells[id * rowLength + diskAt] !== idle
  }

  persist(id: NodeId, record: unknown): void {
    if (record !== this.#record) {
      this.#record = record
      this.#recordBytes = (this.#simulator.options.node.schema.record as Type<unknown>).size(record)
    }
    this.#cells[id * rowLength + diskAt] = appended
    this.#simulator.observers.recorded(id, record)
  }

  output(id: NodeId, output: Output): void {
    this.#simulator.onOutput?.(id, output)
    this.#simulator.observers.output(id, output)
  }

  mine(id: NodeId, nBits: number): void {
    this.#simulator.mining.mine(id, nBits)
  }

  /** Starts the fsync of the record that a step has written. */
  startSync(id: NodeId): void {
    const cells = this.#cells
    const row = id * rowLength
    const drawn = nextInRow(cells, row + diskRandomAt)
    const takesMicros = syncMicrosOf(this.#simulator.options.disk, this.#recordBytes, drawn)
    cells[row + diskAt] = syncing
    this.#queue.addSync(Math.round(takesMicros), id, cells[row + lifeAt] as number)
  }

  /** Completes an fsync. Returns false if it does not belong to the node's row. */
  synced(id: NodeId, life: number): boolean {
    const cells = this.#cells
    const row = id * rowLength
    if (cells[row + diskAt] !== syncing || cells[row + lifeAt] !== life) return false
    const { trace, nowMicros } = this.#simulator
    const position = ++(cells[row + positionAt] as number)
    cells[row + diskAt] = idle
    trace.add(eventCode.durable, nowMicros, id, -1, -1, position)
    return true
  }
}
