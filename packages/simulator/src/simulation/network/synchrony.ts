import { exp, ln } from '@quorate/primitives/exact-math'
import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import type { DelayPattern } from './extreme-delays.ts'
import { meanLatency } from './latency.ts'
import type { NetworkProfile } from './profile.ts'

/**
 * The network's timing model. Explicit faults (loss, partitions, added delay) are not bound by it:
 * partitioning a synchronous network leaves the model on purpose.
 * - `measured`: delays follow the profile, and there is no guarantee.
 * - `synchronous`: every message arrives within Δ of being sent. With `delays`, it arrives at once or after
 *   exactly Δ, and before a timer that is due at the same time.
 * - `partial`: partial synchrony (Dwork, Lynch and Stockmeyer 1988). There is a global stabilisation time
 *   (GST) that the nodes do not know, and a message sent at t arrives by max(t, GST) + Δ. Before GST an
 *   adversary delays messages at will, and a message that a fault would drop is held until after GST instead.
 * - `asynchronous`: every message arrives, but there is no bound. Delays have a heavy tail, messages are
 *   reordered, and a message that a fault would drop is retransmitted until it arrives. (A partition still
 *   drops messages, since no retransmission can cross it before it heals.)
 */
export type Synchrony =
  | { readonly kind: 'measured' }
  | { readonly kind: 'synchronous'; readonly boundMicros?: Micros; readonly delays?: DelayPattern }
  | { readonly kind: 'partial'; readonly gstMicros: Micros; readonly boundMicros?: Micros }
  | { readonly kind: 'asynchronous' }

/** Asynchronous latencies are multiplied by a Pareto variable of this shape: mean 6, infinite variance. */
const asynchronousTail = 1.2
/** The mean time until a retransmission. */
const retransmissionMicros = 200_000
/** A message that is lost this many times in a row never arrives: the loss was meant to be certain. */
const maxRetransmissions = 64

/** The default Δ: four times the mean latency between the two most distant regions. */
export function defaultDelayBound(profile: NetworkProfile): Micros {
  let slowest = 0
  for (const row of profile.latency) {
    for (const model of row) slowest = Math.max(slowest, meanLatency(model))
  }
  return Math.ceil(4 * slowest)
}

/** Undefined unless the network uses only the extremes of its delays. */
export function delayPatternOf(synchrony: Synchrony): DelayPattern | undefined {
  return synchrony.kind === 'synchronous' ? synchrony.delays : undefined
}

/** Decides when messages arrive, within the timing model. */
export class MessageScheduler {
  /** No message sent at t arrives later than max(t, `stabilisationMicros`) + this, faults aside. */
  readonly boundMicros: number
  /** GST; 0 in every model but partial synchrony. */
  readonly stabilisationMicros: Micros
  /** Whether messages of one link arrive in order, given that the profile's links are ordered. */
  readonly keepsOrder: boolean
  /** Whether a message that a fault drops is retransmitted. */
  readonly retransmits: boolean
  readonly #random: Random
  /** The adversary's behaviour before GST. It is drawn from the seed, so each seed has a different adversary. */
  readonly #holdProbability: number
  readonly #stretchProbability: number

  constructor(synchrony: Synchrony, profile: NetworkProfile, random: Random) {
    this.#random = random
    this.#holdProbability = random.uniform(0, 0.5)
    this.#stretchProbability = random.uniform(0, 0.5)
    this.keepsOrder = synchrony.kind !== 'asynchronous' && !delayPatternOf(synchrony)
    this.retransmits = synchrony.kind === 'asynchronous'
    const bounded = synchrony.kind === 'synchronous' || synchrony.kind === 'partial'
    this.boundMicros = bounded
      ? checkedMicros('bound', synchrony.boundMicros ?? defaultDelayBound(profile))
      : Number.POSITIVE_INFINITY
    this.stabilisationMicros =
      synchrony.kind === 'partial' ? checkedMicros('stabilisation time', synchrony.gstMicros) : 0
  }

  /**
   * The arrival time of a message that was sent at `now`, is on the wire at `departed`, and has this
   * `latency`.
   */
  arrival(now: Micros, departed: number, latency: number): number {
    if (this.retransmits) return departed + this.#random.pareto(latency, asynchronousTail)
    if (now < this.stabilisationMicros) return this.#adversary(departed, latency)
    return Math.min(departed + latency, now + this.boundMicros)
  }

  /** The arrival time of a message that is held until GST. */
  heldArrival(latency: number): number {
    return this.stabilisationMicros + Math.min(latency, this.boundMicros)
  }

  /** The delay that retransmissions add if each attempt is lost with this probability; −1 if all are lost. */
  retransmissionDelay(lossProbability: number): number {
    let delay = 0
    for (let lost = 0; lost < maxRetransmissions; lost++) {
      delay += this.#random.exponential(retransmissionMicros)
      if (!this.#random.bernoulli(lossProbability)) return delay
    }
    return -1
  }

  /**
   * Before GST, the adversary holds some messages until GST, multiplies the latency of some by a factor with
   * which they still arrive before GST, and leaves the rest alone.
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

export function checkedMicros(what: string, micros: number): number {
  if (Number.isSafeInteger(micros) && micros >= 0) return micros
  throw new RangeError(`${what} ${micros}: must be an integer of microseconds from 0`)
}
