/** Far enough below 1 that `Math.floor(a + n * random())` cannot round up to a + n. */
export const highestDraw = 0.999999

/** Stands for the draws of a user's protocol in a world that gives none. `DrawSearch` then finds further values. */
export const bothEnds: readonly number[] = [0, highestDraw]

/** In such a world, a choice from a list of up to this many items has all its outcomes. */
export const maxListLength = 16

/** A start's choice is below this in a world that gives no draws. Every list length up to 16 divides it. */
export const startChoiceLimit = 720_720

/** A node that catches up may toss a coin for each of many rounds in one step. Only an exhaustive search of given draws tries them all. */
export const maxSampledDraws = 3

/**
 * Enumerates every combination of results of a step's random draws. The step is run once per combination. At
 * first every draw returns the first value. `another` advances the last draw that has a value left, like an
 * odometer.
 */
export class Draws {
  readonly #values: readonly number[]
  readonly #maxBranches: number
  #choices: number[] = []
  #drawn = 0
  /** If set, it replaces the enumeration. */
  #script: readonly number[] | undefined = undefined

  /**
   * @param values the possible results of a draw, each in [0, 1)
   * @param maxBranches the draws of a step after this many return only the first value
   */
  constructor(values: readonly number[], maxBranches = Number.POSITIVE_INFINITY) {
    for (const value of values) {
      if (!(value >= 0 && value < 1)) throw new RangeError(`a draw of ${value}: must be in [0, 1)`)
    }
    if (values.length === 0) throw new RangeError('draws: at least one value must be given')
    this.#values = values
    this.#maxBranches = maxBranches
  }

  get isDefault(): boolean {
    return this.#values === bothEnds
  }

  /** Makes the next step's first draws return these values, and all later ones 0. */
  follow(script: readonly number[]): void {
    this.#script = script
    this.#drawn = 0
  }

  next(): number {
    if (this.#script) return this.#script[this.#drawn++] ?? 0
    if (this.#drawn === this.#choices.length) this.#choices.push(0)
    const choice = this.#choices[this.#drawn] as number
    this.#drawn += 1
    return this.#values[choice] as number
  }

  /** How often the last step drew. */
  get count(): number {
    return this.#drawn
  }

  /** Adds the values that the last step drew. */
  addTo(values: Set<number>): void {
    for (const choice of this.#choices) values.add(this.#values[choice] as number)
  }

  /** The values that the step drew; empty if only one value is possible. */
  drawn(): readonly number[] {
    if (this.#values.length === 1) return []
    const script = this.#script
    if (!script) return this.#choices.map((choice) => this.#values[choice] as number)
    const values = script.slice(0, this.#drawn)
    // In a counterexample whose world gives no draws, a step without them has drawn 0.
    if (!values.some((value) => value > 0)) return []
    while (values.length < this.#drawn) values.push(0)
    return values
  }

  /** Rewinds, so that the same step can be run again with the same draws. */
  rewind(): void {
    this.#drawn = 0
  }

  /** Resets for another step. */
  reset(): void {
    this.#choices = []
    this.#drawn = 0
  }

  /** Advances to the next combination. After the last one, returns false and wraps around. */
  another(): boolean {
    this.#drawn = 0
    while (this.#choices.length > 0) {
      const last = this.#choices.length - 1
      const choice = (this.#choices[last] as number) + 1
      if (choice < this.#values.length && last < this.#maxBranches) {
        this.#choices[last] = choice
        return true
      }
      this.#choices.pop()
    }
    return false
  }
}
