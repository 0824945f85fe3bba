import type { Job } from '@quorate/jobs/job'
import { ImpossibleOpening } from '@quorate/model-checker'
import { UsageError } from '@quorate/primitives/usage-error'
import { BreadthFirstSearch } from './breadth-first-search.ts'
import type { SkippedWorld } from './check-report.ts'
import { type CheckedWorld, type CheckSubject, hasLimit } from './check-subject.ts'
import { SearchBudget, type WorkLimit } from './search-budget.ts'
import type { SearchChoice } from './search-choice.ts'
import { smallWork, workOf } from './search-work.ts'
import { type SearchedWorld, searchWorld } from './search-world.ts'
import { isDecided, isViolated } from './world-outcomes.ts'
import { worldReport } from './world-report.ts'

/** The searches that a check has begun, one for each world, and the outcomes that its report is to show. */
export class WorldSearches {
  readonly skipped: SkippedWorld[] = []
  readonly budget = new SearchBudget()
  hasFailed = false
  readonly #subject: CheckSubject
  readonly #choice: SearchChoice
  readonly #job: Job
  readonly #searches = new Map<CheckedWorld, BreadthFirstSearch>()
  readonly #reported = new Map<CheckedWorld, SearchedWorld>()

  constructor(subject: CheckSubject, choice: SearchChoice, job: Job) {
    this.#subject = subject
    this.#choice = choice
    this.#job = job
  }

  get isOver(): boolean {
    return this.hasFailed || this.#job.signal.aborted
  }

  /** The breadth-first searches, whether they are reported or not. */
  get begun(): BreadthFirstSearch[] {
    return [...this.#searches.values()]
  }

  get reported(): SearchedWorld[] {
    return [...this.#reported.values()]
  }

  of(world: CheckedWorld): BreadthFirstSearch | undefined {
    return this.#searches.get(world)
  }

  /**
   * Begins or continues the search of a world. Undefined if the protocol does not follow the world's opening.
   * @param limit without one, the world is explored in full
   */
  async search(world: CheckedWorld, limit?: WorkLimit): Promise<SearchedWorld | undefined> {
    if (this.skipped.some(({ name }) => name === world.name)) return undefined
    try {
      const { name } = this.#subject
      const searched =
        this.#choice.isDefault && !world.sampled
          ? await this.#continue(world, limit)
          : await searchWorld(name, world, this.#choice, this.#job, limit?.work)
      return await this.#withoutNeedlessLoss({ world, searched })
    } catch (error) {
      if (!(error instanceof UsageError && error.cause instanceof ImpossibleOpening)) throw error
      if (world.number !== undefined)
        this.skipped.push({ name: world.name, because: error.message })
      return undefined
    }
  }

  /** Adds an outcome to the report, in place of an earlier outcome for the same world. */
  report(one: SearchedWorld): void {
    const { world } = one
    const { result, interrupted } = one.searched
    const isSample =
      world.capped && !hasLimit(world) && !result.complete && !result.violation && !interrupted
    if (isViolated(one)) {
      this.hasFailed = true
      // The world with the violation is the last of the report.
      this.#reported.delete(world)
    }
    this.#reported.set(world, isSample ? { ...one, world: asSample(world) } : one)
  }

  clearReport(): void {
    this.#reported.clear()
  }

  /** Frees the states of all searches. */
  close(): void {
    for (const search of this.#searches.values()) search.close()
  }

  async #continue(world: CheckedWorld, limit: WorkLimit | undefined) {
    const search =
      this.#searches.get(world) ?? new BreadthFirstSearch(world, this.#choice, this.#job)
    this.#searches.set(world, search)
    if (limit && world.capped) await this.budget.spend(search, limit)
    else await search.continueWithin(limit?.work)
    if (!limit || isDecided(search)) search.close()
    return search.searched
  }

  /** A crash that loses messages may only have made the counterexample shorter. Then it should not get the blame. */
  async #withoutNeedlessLoss(one: SearchedWorld): Promise<SearchedWorld> {
    const { world } = one
    const { steps = [] } = worldReport(world, one.searched).counterexample ?? {}
    const hasLoss = steps.some((step) => step.kind === 'lose' && step.withSender)
    if (!hasLoss || this.#choice.name !== 'breadth-first') return one
    const calmer = { ...world, options: { ...world.options, messagesSurviveSender: true } }
    const spent = this.#searches.get(world)?.work
    const work = workOf((unit) => Math.max(smallWork[unit], spent?.[unit] ?? 0))
    const searched = await searchWorld(this.#subject.name, calmer, this.#choice, this.#job, work)
    return isViolated({ world, searched }) ? { world, searched } : one
  }
}

function asSample({
  goal: _goal,
  goals: _goals,
  asked: _asked,
  ...world
}: CheckedWorld): CheckedWorld {
  return { ...world, sampled: true }
}
