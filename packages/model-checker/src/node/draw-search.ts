import { bothEnds, highestDraw, maxListLength, maxSampledDraws } from './draws.ts'

/** With both ends of the range, these values select every item of a list of up to `maxListLength` items. */
const innerDraws = Array.from({ length: maxListLength - 2 }, (_, i) => (i + 1.5) / maxListLength)
/** A choice from such a list selects the same item at this distance from an end of the range as at that end. */
const nearEnd = 0.5 / maxListLength

/** A step of a node, as a function of its draws. */
export interface DrawingStep<Way> {
  /** Runs the step. Its first draws return these values, and all later ones return 0. */
  run(values: readonly number[]): Attempt<Way>
  /** Whether two outcomes differ at most in the delays of timers. */
  areAlike(left: Way, right: Way): boolean
  haveSameDelays(left: Way, right: Way): boolean
}

interface Attempt<Way> {
  readonly way: Way
  /** The number of draws that the step made. */
  readonly draws: number
}

/**
 * Finds the distinct outcomes of one step of a user's protocol, in a world that gives no draws.
 *
 * The code of a step does not tell what it does with a random number, so the search classifies each draw by its
 * effects. Timer jitter and continuous values, such as a nonce, get only both ends of the range. Any other draw counts
 * as a choice from a list, and gets a grid of values. Bisection would need fewer runs, but it would miss an item between
 * two items that have the same effect.
 */
export class DrawSearch<Way> {
  /** The outcomes of the ends of the range come first, because stored counterexamples name outcomes by those draws. */
  readonly ways: Way[] = []
  /** The values that were tried in full. */
  readonly values = new Set<number>()
  /** Whether a choice from a list has had several outcomes. */
  hasChoice = false
  readonly #step: DrawingStep<Way>
  readonly #attempts = new Map<string | number, Attempt<Way>>()

  constructor(step: DrawingStep<Way>) {
    this.#step = step
    if (this.#addIfOnlyJitter()) return
    this.#visit([], () => bothEnds)
    this.#visit([], (earlier) => this.#distinctValues(earlier))
  }

  /** Most steps that draw at all draw once, for the delay of a timer. This gives their result without the search. */
  #addIfOnlyJitter(): boolean {
    const lowest = this.#run([])
    if (lowest.draws !== 1) return false
    const { way, draws } = this.#run([highestDraw])
    const step = this.#step
    if (draws !== 1 || step.haveSameDelays(lowest.way, way) || !step.areAlike(lowest.way, way))
      return false
    this.ways.push(lowest.way)
    for (const value of bothEnds) this.values.add(value)
    return true
  }

  /** Adds the outcomes that follow these draws. */
  #visit(
    earlier: readonly number[],
    valuesAfter: (earlier: readonly number[]) => readonly number[],
  ): void {
    const { way, draws } = this.#run(earlier)
    if (!this.ways.some((known) => this.#step.areAlike(known, way))) this.ways.push(way)
    if (earlier.length >= Math.min(draws, maxSampledDraws)) return
    for (const value of valuesAfter(earlier)) {
      this.values.add(value)
      this.#visit([...earlier, value], valuesAfter)
    }
  }

  /** One value for each effect that the next draw can have. */
  #distinctValues(earlier: readonly number[]): readonly number[] {
    const areAlike = (left: number, right: number) => this.#areAlike(earlier, left, right)
    const wayOf = (value: number) => this.#run([...earlier, value]).way
    const isJitter =
      areAlike(0, highestDraw) && !this.#step.haveSameDelays(wayOf(0), wayOf(highestDraw))
    if (isJitter || (!areAlike(0, nearEnd) && !areAlike(1 - nearEnd, highestDraw))) return bothEnds
    const distinct: number[] = []
    for (const value of [...bothEnds, ...innerDraws]) {
      this.values.add(value)
      if (!distinct.some((known) => areAlike(known, value))) distinct.push(value)
    }
    this.hasChoice ||= distinct.length > 1
    return distinct
  }

  /** A draw may matter only for some values of later draws, so the comparison tries those at both ends. */
  #areAlike(earlier: readonly number[], left: number, right: number): boolean {
    const { draws } = this.#run([...earlier, left])
    const later = Math.min(draws, maxSampledDraws) - earlier.length - 1
    return (later > 0 ? bothEnds : [0]).every((end) => {
      const rest = Array<number>(later).fill(end)
      const one = this.#run([...earlier, left, ...rest])
      const other = this.#run([...earlier, right, ...rest])
      return one.draws === other.draws && this.#step.areAlike(one.way, other.way)
    })
  }

  #run(values: readonly number[]): Attempt<Way> {
    const count = values.findLastIndex((value) => value > 0) + 1
    // Turning a fraction into text takes as long as a small step.
    const key = count > 1 ? values.slice(0, count).join() : (values[0] ?? 0)
    const attempt = this.#attempts.get(key) ?? this.#step.run(values)
    this.#attempts.set(key, attempt)
    return attempt
  }
}
