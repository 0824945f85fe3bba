import { containsWorld } from '@quorate/model-checker/setup/world-sizes'
import type { CheckWorld } from '@quorate/protocol-api'
import type { BreadthFirstSearch } from './breadth-first-search.ts'
import { expectedWork } from './expected-work.ts'
import { isLess, smallWork, totalBudget, type Work, workOf } from './search-work.ts'

/** How much work a search may have done in all, and whether it should stop once it is not expected to finish. */
export interface WorkLimit {
  readonly work: Work
  readonly onlyToFinish: boolean
}

/** An estimate that reaches too far ahead is unreliable, so a search first gets this share of its allowance. */
const shareBeforeEstimates = 0.02

/**
 * The highest estimate with which a search goes on. Early estimates are about a quarter too low. Late ones may be a little
 * too high, and to stop then would waste most of the work.
 */
function maxEstimate(allowance: Work, spent: Work): Work {
  return workOf((unit) => 0.75 * allowance[unit] + 0.6 * spent[unit])
}

/** Shares the total budget among the searches of the capped worlds. */
export class SearchBudget {
  readonly #searches = new Set<BreadthFirstSearch>()

  /** The work that the search may have done in all, if it gets what is left of the budget. */
  allowance(max: Work, search?: BreadthFirstSearch): Work {
    const others = [...this.#searches].filter((one) => one !== search)
    return workOf((unit) =>
      Math.min(
        max[unit],
        others.reduce((left, { work }) => left - work[unit], totalBudget[unit]),
      ),
    )
  }

  /** Continues a search within the limit and the budget. */
  async spend(search: BreadthFirstSearch, { work, onlyToFinish }: WorkLimit): Promise<void> {
    this.#searches.add(search)
    // A large proof must not use up the short search for a counterexample in another world.
    const allowance = onlyToFinish ? this.allowance(work, search) : work
    const unfinished = this.#smallerThan(search).filter((one) => !isComplete(one))
    const mayFinish = [search, ...unfinished].map((one) => this.#finishTest(one, allowance))
    await search.continueWhile(
      () =>
        // Even without any budget, a world of a few states is worth its search.
        search.work.states === 0 ||
        (onlyToFinish ? mayFinish.every((test) => test()) : isLess(search.work, allowance)),
    )
    // A goal takes several times as long as the search itself, and the random searches check the goals too.
    const isSmall = search.searched.result.uniqueStates <= smallWork.states
    if (isSmall || search.world.asked) await search.checkGoals(Math.min(work.runs, smallWork.runs))
  }

  /** Whether the world contains one whose search has not finished. */
  containsUnfinished(search: BreadthFirstSearch): boolean {
    return !this.#smallerThan(search).every(isComplete)
  }

  /** A function that tells whether the search may still finish within the allowance. */
  #finishTest(search: BreadthFirstSearch, allowance: Work): () => boolean {
    const finished = this.#smallerThan(search).filter(isComplete)
    const smaller = finished.map(({ workByDepth }) => workByDepth)
    const firstShare = workOf((unit) => allowance[unit] * shareBeforeEstimates)
    const isExpectedToFit = () =>
      isLess(expectedWork(search.workByDepth, smaller), maxEstimate(allowance, search.work))
    return () =>
      isLess(search.work, firstShare) || (isLess(search.work, allowance) && isExpectedToFit())
  }

  #smallerThan(search: BreadthFirstSearch): BreadthFirstSearch[] {
    return [...this.#searches].filter(
      (one) => one !== search && containsWorld(dataOf(search), dataOf(one)),
    )
  }
}

const dataOf = ({ world }: BreadthFirstSearch) => world.data as CheckWorld

const isComplete = ({ searched }: BreadthFirstSearch) => searched.result.complete
