/**
 * All results that a step's random draws can have together, one after the other. The step is run once
 * for each of them. At first every draw gives the first value. `another` finds the latest draw that has a
 * value left, and moves it on to that value.
 */
export class Draws {
  readonly #values: readonly number[]
  #choices: number[] = []
  #drawn = 0

  /** @param values what a draw may give, each in [0, 1) */
  constructor(values: readonly number[]) {
    for (const value of values) {
      if (!(value >= 0 && value < 1)) throw new RangeError(`a draw of ${value}: must be in [0, 1)`)
    }
    if (values.length === 0) throw new RangeError('draws: at least one value must be given')
    this.#values = values
  }

  next(): number {
    if (this.#drawn === this.#choices.length) this.#choices.push(0)
    const choice = this.#choices[this.#drawn] as number
    this.#drawn += 1
    return this.#values[choice] as number
  }

  /** What the step has drawn; empty if there was only one value to draw. */
  drawn(): readonly number[] {
    if (this.#values.length === 1) return []
    return this.#choices.map((choice) => this.#values[choice] as number)
  }

  /** Gives the same draws again from the first on, to run the same step once more. */
  rewind(): void {
    this.#drawn = 0
  }

  /** Begins anew, for another step. */
  reset(): void {
    this.#choices = []
    this.#drawn = 0
  }

  /** Moves on to the next results. Returns false, and goes back to the first ones, when there are none. */
  another(): boolean {
    this.#drawn = 0
    while (this.#choices.length > 0) {
      const last = this.#choices.length - 1
      const choice = (this.#choices[last] as number) + 1
      if (choice < this.#values.length) {
        this.#choices[last] = choice
        return true
      }
      this.#choices.pop()
    }
    return false
  }
}
