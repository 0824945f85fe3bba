import type { Micros } from '@quorate/protocol-api'

const million = 1_000_000
/**
 * Half or one and a half times the true rate. That is far beyond any quartz clock, and keeps the arithmetic
 * exact.
 */
export const largestDriftPpm = 500_000

export interface ClockError {
  /** The clock's reading at virtual time 0. It may be negative. */
  readonly offsetMicros: Micros
  /** The drift in parts per million, negative for a slow clock; an integer from −500,000 to 500,000. */
  readonly driftPpm: number
}

/**
 * A node's clock: a linear function of virtual time, with its own offset and drift.
 *
 * All arithmetic is exact integer arithmetic. The clock never runs backwards, unless a fault makes it jump. A
 * jump changes only the reading: timers measure durations at the clock's rate, like the monotonic clock of an
 * operating system.
 */
export class Clock {
  #driftPpm = 0
  /** The anchor of the linear function: the clock read `#localStart` at the virtual time `#globalStart`. */
  #globalStart: Micros = 0
  #localStart: Micros = 0

  constructor(error: ClockError = { offsetMicros: 0, driftPpm: 0 }) {
    this.#localStart = checkedInteger('clock offset', error.offsetMicros)
    this.#driftPpm = checkedDrift(error.driftPpm)
  }

  get driftPpm(): number {
    return this.#driftPpm
  }

  /** The clock's reading at a virtual time, which must not be before the last jump or change of drift. */
  localNow(globalMicros: Micros): Micros {
    const elapsed = globalMicros - this.#globalStart
    if (this.#driftPpm === 0) return this.#localStart + elapsed
    return this.#localStart + mulDiv(elapsed, million + this.#driftPpm, million)
  }

  /** The shortest virtual duration in which the clock advances by at least `localMicros`, at its current rate. */
  globalDelay(localMicros: Micros): Micros {
    if (this.#driftPpm === 0) return localMicros
    return 0 - mulDiv(0 - localMicros, million, million + this.#driftPpm)
  }

  /**
   * The first virtual time at which the clock reads `localMicros` or more, at its current rate. Never before
   * the last jump or change of drift.
   */
  globalAt(localMicros: Micros): Micros {
    return this.#globalStart + Math.max(0, this.globalDelay(localMicros - this.#localStart))
  }

  /** Injects a clock jump, backwards if `byMicros` is negative. */
  jump(globalMicros: Micros, byMicros: Micros): void {
    this.#reanchor(globalMicros)
    this.#localStart += checkedInteger('clock jump', byMicros)
  }

  /** Changes the clock's rate. The current reading does not change. */
  setDrift(globalMicros: Micros, driftPpm: number): void {
    this.#reanchor(globalMicros)
    this.#driftPpm = checkedDrift(driftPpm)
  }

  #reanchor(globalMicros: Micros): void {
    this.#localStart = this.localNow(globalMicros)
    this.#globalStart = globalMicros
  }
}

/**
 * ⌊x × numerator / denominator⌋ with no product above 2^53, for a numerator and denominator of at most 1.5
 * million.
 */
function mulDiv(x: number, numerator: number, denominator: number): number {
  const whole = Math.floor(x / denominator)
  const rest = x - whole * denominator
  return whole * numerator + Math.floor((rest * numerator) / denominator)
}

function checkedInteger(what: string, micros: number): number {
  if (Number.isSafeInteger(micros)) return micros
  throw new RangeError(`${what} ${micros}: must be an integer of microseconds`)
}

function checkedDrift(ppm: number): number {
  if (Number.isInteger(ppm) && Math.abs(ppm) <= largestDriftPpm) return ppm
  const range = `from ${-largestDriftPpm} to ${largestDriftPpm}`
  throw new RangeError(`clock drift ${ppm}: must be an integer of parts per million ${range}`)
}
