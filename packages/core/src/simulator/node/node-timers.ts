import type { Micros, NodeId } from '../../model/index.ts'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { Timer, TimingWheel } from '../event-queue/timing-wheel.ts'
import type { World } from '../world.ts'

/** The timers of one node, by the names that its protocol declares: places in the world's timing wheel. */
export class NodeTimers {
  readonly #wheel: TimingWheel
  readonly #names: readonly string[]
  /** Its first timer in the wheel. The others follow, in the order of their names. */
  readonly first: Timer
  /** The numbers of those that went off while the node was paused, in order; it may still cancel or move them. */
  #firedWhilePaused: Set<number> | undefined = undefined
  /**
   * Where the run follows a schedule: the times at which each timer is still to go off, in order.
   */
  readonly #listed: readonly Micros[][] | undefined

  /** @param hostIndex the node's place in the world, to which its timeouts are addressed */
  constructor(
    { wheel, options }: Pick<World, 'wheel' | 'options'>,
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
    const goesOff = times.find((micros) => micros >= deadlineMicros)
    if (goesOff === undefined) this.#wheel.cancelTimer(slot)
    else this.#wheel.setTimer(slot, goesOff)
  }

  /** When a timer goes off; undefined while it is not set. */
  dueMicros(name: string): Micros | undefined {
    return this.#wheel.deadlineOf(this.first + this.#numberOf(name))
  }

  /** A timer goes off. Where the run follows a schedule, that entry is used up. */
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

  /** The node died, and its timers with it. */
  cancelAll(): void {
    for (const name of this.#names) this.cancel(name)
  }

  /** A timer went off, and its node is paused. */
  hold(timer: number): void {
    this.#firedWhilePaused ??= new Set()
    this.#firedWhilePaused.add(timer)
  }

  /**
   * The pause is over: handles the timers that went off during it, except those that the node
   * cancels in the meantime.
   */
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
