import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Commuting } from './visitor.ts'

/** The largest number that the queue can hold. A bound that is too low only saves less work. */
const highestEnvelope = 0xffff

/**
 * Tells a breadth-first search which deliveries lead to a visited state, so that it can skip building and
 * looking up that state. The states, their order and all counts stay the same.
 *
 * Suppose state s was first reached from p by step a. Let b be a delivery to another node that was taken in p
 * before a. Unless both are visible, a and b commute. The state after b alone was found before s, so it was
 * expanded before s, and a led from there to the state that b leads to from s.
 *
 * An expansion takes deliveries first, in order of envelope id. So an envelope in s is such a b if it goes to
 * another node, and is below all envelopes that a received or sent.
 */
export class CommutingDeliveries implements Commuting {
  /** For the step that led to the expanded state: its node's slot, `visible`, and its least envelope. */
  #slot = 0
  #visible = 0
  #leastEnvelope = 0
  /** A queue of the same for each frontier state, packed into two numbers. The initial state has two zeros. */
  #queue = new Uint16Array(1024)
  #read = 0
  #written = 2

  /** Whether every state is expanded in full, and no step of one node can disable a step of another. */
  static holdIn<N extends AnyNode>(setup: SearchSetup<N>): boolean {
    const { constraint, symmetry, reduction, timing, globalClock, byzantine } = setup
    // On an ordered link, a delivery enables the next one, which was in flight but not possible before.
    if (setup.world.links.areOrdered) return false
    const isWhole = !constraint && !symmetry && reduction === 'none'
    return isWhole && timing !== 'lockstep' && !globalClock && !byzantine.anyHearsAtOnce
  }

  get bytes(): number {
    return this.#queue.byteLength
  }

  add(slot: number, visible: number, received: number, sent = highestEnvelope): void {
    if (this.#written === this.#queue.length) this.#makeRoom()
    this.#queue[this.#written++] = 2 * slot + visible
    this.#queue[this.#written++] = Math.min(received < 0 ? sent : received, sent, highestEnvelope)
  }

  /** Called when the next state is expanded. States are expanded in the order in which they were added. */
  advance(): void {
    const step = this.#queue[this.#read++] as number
    this.#slot = step >> 1
    this.#visible = step & 1
    this.#leastEnvelope = this.#queue[this.#read++] as number
  }

  leadsToKnown(slot: number, visible: number, envelope: number): boolean {
    return envelope < this.#leastEnvelope && slot !== this.#slot && (visible & this.#visible) === 0
  }

  #makeRoom(): void {
    const waiting = this.#queue.subarray(this.#read)
    if (waiting.length > this.#read) this.#queue = new Uint16Array(2 * this.#queue.length)
    this.#queue.set(waiting)
    this.#read = 0
    this.#written = waiting.length
  }
}
