/** Each run that is given up costs the start of a process, so it needs this many complete runs to make up for it. */
const runsPerGiveUp = 2

/** Tells when the fast path gives up so often that it no longer saves time. */
export class GiveUpCount {
  #completed = 0
  #givenUp = 0

  get isTooHigh(): boolean {
    return this.#givenUp > (this.#completed === 0 ? 0 : 1 + this.#completed / runsPerGiveUp)
  }

  note(hasGivenUp: boolean): void {
    if (hasGivenUp) this.#givenUp += 1
    else this.#completed += 1
  }
}
