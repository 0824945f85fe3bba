import type { AnyNode } from '../../model/machine.ts'
import type { Setting } from '../setup/setting.ts'
import type { Commuting } from './visitor.ts'

/** The queue holds no higher number. A bound that is too low only saves less work. */
const highestEnvelope = 0xffff

/**
 * Tells a breadth-first search which deliveries lead to a state that it has already, so that it need
 * not build that state and look it up. The states, their order and all counts stay the same.
 *
 * Say state s was first reached from p by a step a. Let b be a delivery to another node, which was taken
 * in p before a. Unless both change the history, a and b commute. The state after b alone was found
 * before s, so it was expanded before s, and a led from there to where b leads from s.
 *
 * Deliveries come first in an expansion, in the order of their envelopes. So an envelope in s is such a
 * b if it goes to another node, and is below all envelopes that a received or sent.
 */
export class CommutingDeliveries implements Commuting {
  /** Of the step that led to the expanded state: the place of its node, `traces`, and its least envelope. */
  #place = 0
  #traces = 0
  #leastEnvelope = 0
  /** A queue of the same for each state that waits, in two numbers. The first state has two zeros. */
  #queue = new Uint16Array(1024)
  #read = 0
  #written = 2

  /** Whether every state is expanded in full, and no step of one node can disable a step of another. */
  static holdIn<N extends AnyNode>(setting: Setting<N>): boolean {
    const { constraint, symmetry, reduction, timing, globalClock, liars } = setting
    const isWhole = !constraint && !symmetry && reduction === 'none'
    return isWhole && timing !== 'lockstep' && !globalClock && !liars.anyHearsAtOnce
  }

  get bytes(): number {
    return this.#queue.byteLength
  }

  add(place: number, traces: number, received: number, sent = highestEnvelope): void {
    if (this.#written === this.#queue.length) this.#makeRoom()
    this.#queue[this.#written++] = 2 * place + traces
    this.#queue[this.#written++] = Math.min(received < 0 ? sent : received, sent, highestEnvelope)
  }

  /** The next state is expanded, in the order in which they were added. */
  advance(): void {
    const step = this.#queue[this.#read++] as number
    this.#place = step >> 1
    this.#traces = step & 1
    this.#leastEnvelope = this.#queue[this.#read++] as number
  }

  leadsToKnown(place: number, traces: number, envelope: number): boolean {
    return envelope < this.#leastEnvelope && place !== this.#place && (traces & this.#traces) === 0
  }

  #makeRoom(): void {
    const waiting = this.#queue.subarray(this.#read)
    if (waiting.length > this.#read) this.#queue = new Uint16Array(2 * this.#queue.length)
    this.#queue.set(waiting)
    this.#read = 0
    this.#written = waiting.length
  }
}
