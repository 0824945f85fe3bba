/**
 * The clock for block timestamps, in seconds since 1970. It follows the system clock until it is set to
 * a mock time, and then stays there.
 */
export class NodeClock {
  #fixed: number | undefined
  readonly #systemSeconds: () => number

  /** @param fixed the mock time; undefined follows the system clock */
  constructor(fixed?: number, system: () => number = systemSeconds) {
    this.#systemSeconds = system
    this.set(fixed)
  }

  get seconds(): number {
    return this.#fixed ?? this.#systemSeconds()
  }

  get fixed(): number | undefined {
    return this.#fixed
  }

  /** @param seconds the mock time; undefined returns to the system clock */
  set(seconds: number | undefined): void {
    if (
      seconds !== undefined &&
      !(Number.isInteger(seconds) && seconds >= 0 && seconds < 2 ** 32)
    ) {
      throw new RangeError(`a time of ${seconds}: it must be whole seconds since 1970, before 2106`)
    }
    this.#fixed = seconds
  }
}

export function systemSeconds(): number {
  return Math.floor(Date.now() / 1_000)
}
