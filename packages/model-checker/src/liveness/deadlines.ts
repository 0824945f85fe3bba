import { type AnyNode, type Micros, microsPerSecond } from '@quorate/protocol-api'
import { argumentOf, kindOf } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { ContinuedStep, Turn } from './fair-run.ts'

const isBlock = ({ event }: Turn) => kindOf(event) === 'mine'

/**
 * When each timer and each block is due in a fair run, if messages take no time. Only a global clock tells when a timer
 * that was set before the run is due. Without one, it is due at once.
 */
export class Deadlines<N extends AnyNode> {
  /** The time since the run began. */
  nowMicros: Micros = 0
  readonly #timers: number
  readonly #blockMicros: Micros
  /** By slot: its timers, and then its next block. */
  readonly #dueMicros: (Micros | undefined)[] = []

  constructor({ world, nodes, globalClock }: SearchSetup<N>, locals: readonly number[]) {
    this.#timers = world.timers.length
    this.#blockMicros = world.blockIntervalMicros * world.nodes.length
    for (const [slot, node] of globalClock ? nodes.entries() : []) {
      const { deadlines, clockMicros } = node.stateOf(locals[slot] as number)
      for (const [timer, deadline] of deadlines.entries())
        this.#dueMicros[this.#indexOf(slot, timer)] = deadline - clockMicros
    }
  }

  note({ slot, outcome }: ContinuedStep): void {
    for (const [timer, delayMicros] of outcome.timersSet)
      this.#dueMicros[this.#indexOf(slot, timer)] = this.nowMicros + delayMicros
  }

  /** Advances time to the earliest of these turns, and returns it. */
  next(armed: readonly Turn[]): Turn {
    const first = armed.reduce((best, turn) =>
      this.#dueOf(turn) < this.#dueOf(best) ? turn : best,
    )
    this.nowMicros = Math.max(this.nowMicros, this.#dueOf(first))
    // A timeout that only sets its timer again is not reported as a step, and must not stay first for ever.
    this.#dueMicros[this.#indexOfTurn(first)] =
      this.nowMicros + (isBlock(first) ? this.#blockMicros : microsPerSecond)
    return first
  }

  /** When the last of these turns is due. */
  latestMicros(armed: readonly Turn[]): Micros {
    return armed.reduce((latest, turn) => Math.max(latest, this.#dueOf(turn)), 0)
  }

  #dueOf(turn: Turn): Micros {
    return this.#dueMicros[this.#indexOfTurn(turn)] ?? 0
  }

  #indexOfTurn(turn: Turn): number {
    return this.#indexOf(turn.slot, isBlock(turn) ? this.#timers : argumentOf(turn.event))
  }

  #indexOf(slot: number, timer: number): number {
    return slot * (this.#timers + 1) + timer
  }
}
