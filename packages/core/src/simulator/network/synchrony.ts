import { exp, ln } from '../../model/exact-math.ts'
import type { Micros } from '../../model/index.ts'
import type { Random } from '../../model/random.ts'
import { meanLatency } from './latency.ts'
import type { NetworkProfile } from './profile.ts'

/**
 * What the network promises about time. Faults that are asked for by name (loss, cuts, added delay)
 * are not bound by it: to cut a link of a synchronous network is to leave the model on purpose.
 * - `measured`: delays are those of the profile, and nothing is promised.
 * - `synchronous`: every message arrives within the bound Δ of its sending.
 * - `partial`: there is a global stabilisation time, unknown to the nodes (Dwork, Lynch and
 *   Stockmeyer 1988). A message sent at time t arrives by max(t, GST) + Δ. Before GST an adversary
 *   delays messages at will, and what a fault would lose is delayed until after GST instead.
 * - `asynchronous`: every message arrives, but there is no bound: delays have a heavy tail,
 *   messages overtake each other, and what a fault would lose is sent again until it arrives. (What
 *   a cut link swallows is lost all the same: nobody can send it again before the cut heals.)
 */
export type Synchrony =
  | { readonly kind: 'measured' }
  | { readonly kind: 'synchronous'; readonly boundMicros?: Micros }
  | { readonly kind: 'partial'; readonly gstMicros: Micros; readonly boundMicros?: Micros }
  | { readonly kind: 'asynchronous' }

/** Asynchronous latencies are multiplied by a Pareto variable of this shape: mean 6, infinite variance. */
const asynchronousTail = 1.2
/** How long a sender waits on average before it sends again. */
const retransmissionMicros = 200_000
/** A message that is lost this often in a row never arrives: the loss was meant to be certain. */
const maxRetransmissions = 64

/** Δ where none is given: four times the average latency between the two regions farthest apart. */
export function defaultDelayBound(profile: NetworkProfile): Micros {
  let slowest = 0
  for (const row of profile.latency) {
    for (const model of row) slowest = Math.max(slowest, meanLatency(model))
  }
  return Math.ceil(4 * slowest)
}

/** Decides when messages arrive, within what the synchrony allows. */
export class MessageScheduler {
  /** No message sent at t arrives later than max(t, `stabilisationMicros`) + this, faults aside. */
  readonly boundMicros: number
  /** GST; 0 in all models but the partial one. */
  readonly stabilisationMicros: Micros
  /** Whether messages of one link arrive in order, where the profile's links keep order. */
  readonly keepsOrder: boolean
  /** Whether a message that a fault loses is sent again. */
  readonly retransmits: boolean
  readonly #random: Random
  /** The adversary's habits before GST, drawn from the seed, so that each seed meets another. */
  readonly #holdProbability: number
  readonly #stretchProbability: number

  constructor(synchrony: Synchrony, profile: NetworkProfile, random: Random) {
    this.#random = random
    this.#holdProbability = random.uniform(0, 0.5)
    this.#stretchProbability = random.uniform(0, 0.5)
    this.keepsOrder = synchrony.kind !== 'asynchronous'
    this.retransmits = synchrony.kind === 'asynchronous'
    const bounded = synchrony.kind === 'synchronous' || synchrony.kind === 'partial'
    this.boundMicros = bounded
      ? checkedMicros('bound', synchrony.boundMicros ?? defaultDelayBound(profile))
      : Number.POSITIVE_INFINITY
    this.stabilisationMicros =
      synchrony.kind === 'partial' ? checkedMicros('stabilisation time', synchrony.gstMicros) : 0
  }

  /** When a message arrives that was sent at `now`, is on the wire at `departed` and takes `latency` by itself. */
  arrival(now: Micros, departed: number, latency: number): number {
    if (this.retransmits) return departed + this.#random.pareto(latency, asynchronousTail)
    if (now < this.stabilisationMicros) return this.#adversary(departed, latency)
    return Math.min(departed + latency, now + this.boundMicros)
  }

  /** When a message arrives that is kept from its destination until the network is stable. */
  heldArrival(latency: number): number {
    return this.stabilisationMicros + Math.min(latency, this.boundMicros)
  }

  /**
   * How much longer a message takes if each attempt is lost with this probability; −1 if all are
   * lost.
   */
  retransmissionDelay(lossProbability: number): number {
    let delay = 0
    for (let lost = 0; lost < maxRetransmissions; lost++) {
      delay += this.#random.exponential(retransmissionMicros)
      if (!this.#random.bernoulli(lossProbability)) return delay
    }
    return -1
  }

  /**
   * Before GST: holds some messages until then, stretches the latency of some by any factor with
   * which they still arrive before GST, and lets some pass.
   */
  #adversary(departed: number, latency: number): number {
    const choice = this.#random.next()
    if (choice < this.#holdProbability) return this.heldArrival(latency)
    const left = this.stabilisationMicros - departed
    if (choice < this.#holdProbability + this.#stretchProbability && left > latency) {
      // No factor stretches a latency of 0.
      const atLeast = Math.max(1, latency)
      return departed + atLeast * exp(this.#random.next() * ln(left / atLeast))
    }
    return Math.min(departed + latency, this.stabilisationMicros + this.boundMicros)
  }
}

function checkedMicros(what: string, micros: number): number {
  if (Number.isSafeInteger(micros) && micros >= 0) return micros
  throw new RangeError(`${what} ${micros}: must be an integer of microseconds from 0`)
}
