/** The result of delta debugging. */
export interface Minimized<T> {
  /** In their original order. */
  readonly kept: readonly T[]
  /** True if every single element is known to be needed; false if the tests ran out first. */
  readonly minimal: boolean
  /** The number of lists that were tested. */
  readonly tests: number
}

export interface MinimizeOptions {
  /** The most lists to try (default: no limit, which is at most quadratic in the length of the list). */
  readonly maxTests?: number
  /** Called before each test. Returns true once the caller's own budget is spent. */
  exhausted?(): boolean
}

/**
 * Delta debugging (ddmin; Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
 * Returns a 1-minimal sublist that still fails: no single element can be removed from it.
 *
 * It is deterministic. `stillFails` is never called with the whole list, which is known to fail, but may be
 * called with the empty one.
 * @param stillFails whether a sublist, in its original order, reproduces the failure
 */
export function minimize<T>(
  list: readonly T[],
  stillFails: (part: readonly T[]) => boolean,
  options: MinimizeOptions = {},
): Minimized<T> {
  const { maxTests = Number.POSITIVE_INFINITY } = options
  const search = new DeltaDebugger(list)
  while (!search.over && search.tests < maxTests && !options.exhausted?.()) {
    search.answer(stillFails(search.candidate))
  }
  return search.result
}

/**
 * Delta debugging one test at a time, for callers that cannot answer synchronously or must be interruptible.
 * Until it is `over`, test `candidate` and pass the result to `answer`.
 *
 * It removes chunks of the list: first the whole, then halves, quarters and so on down to single elements,
 * which are tried until none can be removed. The paper also tests each chunk alone. Here only the halves are,
 * since removing the other chunks finds the same. Chunks are tried from the end, because late events of a run
 * have fewer consequences.
 */
export class DeltaDebugger<T> {
  tests = 0
  /** True once the kept list is minimal. */
  over = false
  private kept: readonly T[]
  /** The current chunk length. */
  private size: number
  /** The end of the current chunk. */
  private end: number
  /** Whether this pass has removed a chunk. */
  private shorter = false
  private readonly smallest: number

  /** @param smallest the shortest chunk length to try. With more than 1, the result may not be minimal. */
  constructor(list: readonly T[], smallest = 1) {
    this.kept = list
    this.smallest = smallest
    this.size = list.length
    this.end = list.length
    this.over = list.length === 0
  }

  get result(): Minimized<T> {
    const minimal = this.over && (this.smallest <= 1 || this.kept.length === 0)
    return { kept: this.kept, minimal, tests: this.tests }
  }

  /** The kept list without the current chunk. */
  get candidate(): readonly T[] {
    return [...this.kept.slice(0, this.start), ...this.kept.slice(this.end)]
  }

  private get start(): number {
    return Math.max(0, this.end - this.size)
  }

  /** @param fails whether the candidate showed the failure */
  answer(fails: boolean): void {
    if (this.over) throw new Error('the list is minimal: there is nothing to be answered')
    this.tests++
    const { start } = this
    if (fails) {
      this.kept = this.candidate
      this.shorter = true
    }
    this.end = start
    if (this.end === 0) this.goThroughAgain()
  }

  /** All chunks of this length have been tried. */
  private goThroughAgain(): void {
    const { length } = this.kept
    this.end = length
    const next = Math.max(1, Math.min(Math.floor(this.size / 2), Math.ceil(length / 2)))
    const last = this.size === 1 ? !this.shorter : next < this.smallest
    if (length === 0 || last) this.over = true
    else this.size = next
    this.shorter = false
  }
}
