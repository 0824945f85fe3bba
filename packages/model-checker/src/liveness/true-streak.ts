import type { AnyNode, Micros } from '@quorate/protocol-api'
import type { Deadlines } from './deadlines.ts'
import type { Turn } from './fair-run.ts'

const minTimeoutsPerNode = 10

/** The part of a fair run since a condition that must stay true was last false. */
export class TrueStreak {
  readonly #minTimeouts: number
  #timeouts = 0
  /** When the last of the timers that were set at the start of the streak is due. */
  #untilMicros: Micros = 0

  constructor(nodes: number) {
    this.#minTimeouts = minTimeoutsPerNode * nodes
  }

  get hasManyTimeouts(): boolean {
    return this.#timeouts >= this.#minTimeouts
  }

  /** Called before each timeout. Returns whether the streak is long enough: fast timers must not hide a slow one. */
  extend<N extends AnyNode>(deadlines: Deadlines<N>, armed: readonly Turn[]): boolean {
    if (this.#timeouts === 0) this.#untilMicros = deadlines.latestMicros(armed)
    this.#timeouts += 1
    return this.hasManyTimeouts && deadlines.nowMicros > this.#untilMicros
  }
}
