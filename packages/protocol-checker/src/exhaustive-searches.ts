import type { Job } from '@quorate/jobs/job'
import { UsageError } from '@quorate/primitives/usage-error'
import { CappedSearches } from './capped-searches.ts'
import type { SkippedWorld } from './check-report.ts'
import { type CheckedWorld, type CheckSubject, hasLimit } from './check-subject.ts'
import type { SearchChoice } from './search-choice.ts'
import { smallWork, type Work, workOf } from './search-work.ts'
import type { SearchedWorld } from './search-world.ts'
import { isViolated } from './world-outcomes.ts'
import { WorldSearches } from './world-searches.ts'

/** All worlds together get this much before the random searches begin: less than a second. */
const briefWork: Work = { states: 100_000, runs: 10_000 }
/** A simulation whose clients choose their commands cannot be shrunk step by step, so a world gets this much instead. */
const briefWorkWithClients: Work = { states: 60_000, runs: 6_000 }

/** The searches of a subject's own worlds, and of those derived from them. They end at the first violation. */
export class ExhaustiveSearches {
  readonly #subject: CheckSubject
  readonly #choice: SearchChoice
  readonly #searches: WorldSearches
  #hasRandomSearches = false

  constructor(subject: CheckSubject, choice: SearchChoice, job: Job) {
    this.#subject = subject
    this.#choice = choice
    this.#searches = new WorldSearches(subject, choice, job)
  }

  get searched(): readonly SearchedWorld[] {
    return this.#searches.reported
  }

  get skipped(): readonly SkippedWorld[] {
    return this.#searches.skipped
  }

  get hasFailed(): boolean {
    return this.#searches.hasFailed
  }

  /**
   * Begins the search of every world, ahead of the random searches. Only those that this settles count as searched.
   * @param hasBug whether a simulation has already found a violation
   */
  async exploreBriefly(hasBug: boolean): Promise<void> {
    const { worlds } = this.#subject
    const share = workOf((unit) => briefWork[unit] / worlds.length)
    this.#hasRandomSearches = true
    for (const world of worlds) {
      if (this.#searches.isOver) return
      const work = hasBug && world.options.clients ? briefWorkWithClients : share
      // Whoever checks a planted bug wants its shortest counterexample, rather than a quick answer.
      const limit = world.mayShowBug ? undefined : { work, onlyToFinish: false }
      const one = await this.#searches.search(world, limit)
      if (one && (one.searched.result.complete || isViolated(one))) this.#searches.report(one)
    }
  }

  /** @throws UsageError if the protocol follows the opening of none of the worlds to be explored in full */
  async explore(): Promise<void> {
    try {
      await this.#exploreAll()
    } finally {
      this.#searches.close()
    }
  }

  async #exploreAll(): Promise<void> {
    const { worlds, protocol } = this.#subject
    const searches = this.#searches
    const capped = protocol && new CappedSearches(this.#subject, protocol, searches)
    searches.clearReport()
    for (const world of worlds.map((given) => worldFor(this.#choice, given))) {
      if (capped && world.capped && !world.sampled && !hasLimit(world))
        await capped.finish(world, smallWork)
      else await this.#exploreAsGiven(world)
      if (searches.isOver) return
    }
    const [first] = this.skipped
    if (first && this.searched.every(({ world }) => world.sampled))
      throw new UsageError(`${first.name}: ${first.because}`)
    if (this.#choice.isDefault) await capped?.exploreFurther(this.#hasRandomSearches)
  }

  async #exploreAsGiven(world: CheckedWorld): Promise<void> {
    const limit = world.capped ? { work: smallWork, onlyToFinish: false } : undefined
    const one = await this.#searches.search(world, limit)
    if (one) this.#searches.report(one)
  }
}

function worldFor({ isDefault, reduction }: SearchChoice, given: CheckedWorld): CheckedWorld {
  // Whoever names a search wants its full answer.
  const world = isDefault ? given : { ...given, capped: false }
  return reduction === 'none' || world.sampled ? world : withoutStateProperties(world)
}

/**
 * Partial-order reduction skips some states, so properties of states are dropped. Properties of outputs
 * and replies remain.
 */
function withoutStateProperties({ expectedStates: _, ...world }: CheckedWorld): CheckedWorld {
  const { history } = world.options
  const kept = history && { history: { ...history, settled: [] } }
  return {
    ...world,
    options: { ...world.options, ...kept, invariants: [], settled: [], sometimes: [] },
  }
}
