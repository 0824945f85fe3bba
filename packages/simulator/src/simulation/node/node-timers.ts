import type { Micros, NodeId } from '@quorate/protocol-api'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { Timer, TimingWheel } from '../event-queue/timing-wheel.ts'
import type { SimulatorForNodes } from './simulator-for-nodes.ts'

/** Maps the timers that a node's protocol declares to timers in the simulator's timing wheel. */
export class NodeTimers {
  readonly #wheel: TimingWheel
  readonly #names: readonly string[]
  /** The node's first timer in the wheel. The others follow in the order of their names. */
  readonly first: Timer
  /** The timers that fired while the node was paused, in order. The node may still cancel or reset them. */
  #firedWhilePaused: Set<number> | undefined = undefined
  /** If the run follows a schedule, the remaining times at which each timer fires, in order. */
  readonly #listed: readonly Micros[][] | undefined

  /** @param hostIndex the host to which the timeouts are delivered */
  constructor(
    { wheel, options }: Pick<SimulatorForNodes, 'wheel' | 'options'>,
    node: NodeId,
    hostIndex: number,
    names: readonly string[],
  ) {
    this.#wheel = wheel
    this.#names = names
    this.first =
      names.map((_, timer) => wheel.addTimer(queuedKind.timeout, hostIndex, timer))[0] ?? 0
    const { schedule } = options
    this.#listed = schedule && names.map((name) => [...schedule.timeoutsOf(node, name)])
  }

  set(name: string, deadlineMicros: Micros): void {
    const timer = this.#numberOf(name)
    this.#firedWhilePaused?.delete(timer)
    const slot = this.first + timer
    if (!this.#listed) this.#wheel.setTimer(slot, deadlineMicros)
    else this.#setListed(slot, this.#listed[timer] ?? [], deadlineMicros)
  }

  #setListed(slot: Timer, times: readonly Micros[], deadlineMicros: Micros): void {
    const firesAt = times.find((micros) => micros >= deadlineMicros)
    if (firesAt === undefined) this.#wheel.cancelTimer(slot)
    else this.#wheel.setTimer(slot, firesAt)
  }

  /** A timer's deadline; undefined if it is not set. */
  dueMicros(name: string): Micros | undefined {
    return this.#wheel.deadlineOf(this.first + this.#numberOf(name))
  }

  /** Called when a timer fires. If the run follows a schedule, this consumes the entry. */
  wentOff(timer: number, nowMicros: Micros): void {
    const times = this.#listed?.[timer] ?? []
    const later = times.findIndex((micros) => micros >= nowMicros)
    const past = later < 0 ? times.length : later
    times.splice(0, past + (times[past] === nowMicros ? 1 : 0))
  }

  cancel(name: string): void {
    const timer = this.#numberOf(name)
    this.#firedWhilePaused?.delete(timer)
    this.#wheel.cancelTimer(this.first + timer)
  }

  /** Cancels all timers when the node crashes. */
  cancelAll(): void {
    for (const name of this.#names) this.cancel(name)
  }

  /** Holds a timer that fired while the node is paused. */
  hold(timer: number): void {
    this.#firedWhilePaused ??= new Set()
    this.#firedWhilePaused.add(timer)
  }

  /** After a pause, fires the held timers, except those that the node cancels in the meantime. */
  release(goOff: (timer: number) => void): void {
    for (const timer of this.#firedWhilePaused ?? []) {
      this.#firedWhilePaused?.delete(timer)
      goOff(timer)
    }
  }

  #numberOf(name: string): number {
    for (let timer = 0; timer < this.#names.length; timer++) {
      if (this.#names[timer] === name) return timer
    }
    throw new RangeError(`'${name}' is not a declared timer`)
  }
}
