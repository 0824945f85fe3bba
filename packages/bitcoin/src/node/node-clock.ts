/**
 * The clock that a node's blocks are dated by, in whole seconds since 1970. It follows the machine's
 * clock until it is set. Then it stands still, until it is set again.
 */
export class NodeClock {
  #fixed: number | undefined

  /** @param fixed where it stands; undefined: it follows the machine's clock */
  constructor(fixed?: number) {
    this.set(fixed)
  }

  get seconds(): number {
    return this.#fixed ?? systemSeconds()
  }

  get fixed(): number | undefined {
    return this.#fixed
  }

  /** @param seconds undefined: the machine's clock counts again */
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
