import type { StepInput } from '@quorate/core/user-systems/index'
import type { Transport } from '../javascript/harness-link.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { giveUp } from './give-up.ts'

/** A node that sleeps this often in one event may never stop. */
const maxHeld = 10_000

/**
 * The transport of a node that shares its thread with the harness. A node sleeps in the middle of its code when it
 * polls the clock, and the harness cannot run then. So the node goes on as if it were woken on time, and its reports are
 * held back until the harness gets there. If a fault comes in between, we give up.
 */
export class Lookahead implements Transport {
  readonly #send: (report: StepReport) => void
  /** Reports, and after each that ends a step in a sleep, the input that the node has assumed. */
  readonly #held: (StepReport | StepInput)[] = []
  #wallOffsetMicros = 0

  constructor(send: (report: StepReport) => void) {
    this.#send = send
  }

  /** Whether the node has done things that the harness does not know of yet. */
  get isAhead(): boolean {
    return this.#held.length > 0
  }

  send(report: StepReport): void {
    if (report.escape !== undefined) giveUp(`a node ${report.escape}`)
    if (report.endsStep || this.isAhead) this.#held.push(report)
    else this.#send(report)
    if (this.#held.length > maxHeld) giveUp('a node sleeps in a loop')
  }

  receive(): StepInput {
    const { wakeMicros } = this.#held.at(-1) as StepReport
    if (wakeMicros === undefined) return giveUp('a node blocked on its input')
    const wallMicros = wakeMicros + this.#wallOffsetMicros
    const input = { monotonicMicros: wakeMicros, wallMicros, line: undefined }
    this.#held.push(input)
    return input
  }

  /** The harness begins a step. @returns whether the node is awake, since the step has not ended in a sleep */
  catchUp({ monotonicMicros, wallMicros }: StepInput): boolean {
    this.#wallOffsetMicros = wallMicros - monotonicMicros
    const assumed = this.#held[0] as StepInput | undefined
    if (assumed === undefined) return true
    if (monotonicMicros < assumed.monotonicMicros) {
      this.#send({ endsStep: true, wakeMicros: assumed.monotonicMicros })
      return false
    }
    if (monotonicMicros !== assumed.monotonicMicros || wallMicros !== assumed.wallMicros)
      giveUp('a sleeping node was woken late')
    this.#held.shift()
    return !this.release()
  }

  /** Sends the reports of one step. @returns whether they have ended it */
  release(): boolean {
    while (this.isAhead) {
      const report = this.#held.shift() as StepReport
      this.#send(report)
      if (report.endsStep) return true
    }
    return false
  }
}
