const pollsPerCharge = 1000
const minChargeMicros = 1000
const maxChargeMicros = 10_000

/**
 * Charges virtual time for busy polling, which would never end while the clock stands still. The charge
 * grows with the time already spent, so that a short busy wait is precise and an endless one is cheap.
 */
export class PollingCost {
  #polls = 0
  #spentMicros = 0

  /** The time that has been charged since the last reset. */
  get spentMicros(): number {
    return this.#spentMicros
  }

  /** Counts polls, and returns how long the program must now sleep. This is mostly 0. */
  charge(polls: number): number {
    this.#polls += polls
    if (this.#polls < pollsPerCharge) return 0
    this.#polls = 0
    const tenth = Math.floor(this.#spentMicros / 10)
    const micros = Math.min(Math.max(tenth, minChargeMicros), maxChargeMicros)
    this.#spentMicros += micros
    return micros
  }

  /** The program has waited of its own accord. */
  reset(): void {
    this.#polls = 0
    this.#spentMicros = 0
  }
}
