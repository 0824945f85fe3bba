import { totalmem } from 'node:os'
import type { Ended, Job } from '@quorate/jobs/job'
import { Exploration } from '@quorate/model-checker'
import { GoalCheck } from '@quorate/model-checker/liveness/goal-check'
import { LivenessCheck } from '@quorate/model-checker/liveness/liveness'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import type { CheckedWorld } from './check-subject.ts'
import { runLiveness, runSearch } from './run-search.ts'
import type { SearchChoice } from './search-choice.ts'
import { isLess, type Work } from './search-work.ts'
import type { Searched } from './searched.ts'

/** By default, a breadth-first search may use this share of the machine's memory for its states. */
const defaultMemoryShare = 0.5

/** The steps of the runs that continue a chosen world beyond its bounds, for one goal. */
const maxGoalSteps = 200_000

/** The work is measured whenever the search has grown by this share, so that the size of each level is known. */
const sharePerMeasurement = 1 / 256
const minStatesPerMeasurement = 64

/** The breadth-first search of one world, and the check of its goals. Both can be continued with more work. */
export class BreadthFirstSearch {
  readonly world: CheckedWorld
  /** The outcome so far. */
  searched: Searched
  /** The work so far. The check of a goal visits each state once more. */
  work: Work = { states: 0, runs: 0 }
  /** See `WorkByDepth`. Once the search has ended, the last entry is its whole work. */
  readonly workByDepth: Work[] = []
  /** Whether no state is left to expand, or a violation or a limit of the world itself has ended the search. */
  hasEnded = false
  readonly #job: Job
  readonly #keepsGraph: boolean
  /** Undefined once the states have been freed. */
  #exploration: Exploration<AnyNode> | undefined
  /** The limit with which the goals were last checked. */
  #goalSteps = 0

  /** @throws UsageError for a world that cannot be searched like that */
  constructor(world: CheckedWorld, choice: SearchChoice, job: Job) {
    const { symmetry, reduction } = choice
    const memoryBytes = choice.memoryBytes ?? Math.floor(totalmem() * defaultMemoryShare)
    const options = { ...world.options, symmetry, reduction, memoryBytes }
    this.world = world
    this.#job = job
    this.#keepsGraph = symmetry === 'none' && reduction === 'none'
    this.#exploration = withUsageErrors(() => new Exploration(options))
    const result = this.#exploration.result()
    this.searched = { wallSeconds: 0, interrupted: false, result, liveness: [] }
  }

  /** Continues the search, and then checks the goals. Without a limit, the world is explored in full. */
  async continueWithin(limit: Work | undefined): Promise<void> {
    await this.continueWhile(() => !limit || isLess(this.work, limit))
    await this.checkGoals(limit?.runs)
  }

  /** Expands states until the search ends, the job is aborted or the condition is false. */
  async continueWhile(mayContinue: () => boolean): Promise<void> {
    const exploration = this.#exploration
    if (!exploration || this.hasEnded) return
    const advance = (states: number) => {
      for (let left = states; left > 0; ) {
        if (this.hasEnded || !mayContinue()) return false
        left -= this.#advance(exploration, left)
      }
      return true
    }
    const progress = () => exploration.progress()
    const ended = await runSearch({ advance, progress }, this.world.name, this.#job)
    this.#note(ended, { result: exploration.result() })
  }

  /**
   * If the search has seen all states, checks the goals that no earlier call has decided.
   * @param maxSteps the limit on the steps of the runs beyond the bounds, for each goal
   */
  async checkGoals(maxSteps = maxGoalSteps): Promise<void> {
    const exploration = this.#exploration
    const { result, liveness: earlier } = this.searched
    if (!exploration || !this.#keepsGraph || !result.complete || maxSteps <= this.#goalSteps) return
    this.#goalSteps = maxSteps
    for (const [i, create] of livenessChecks(exploration, this.world, maxSteps).entries()) {
      const { interrupted, liveness } = this.searched
      if (interrupted || liveness.some(({ violation }) => violation)) return
      if (earlier[i]?.verdict === 'held') continue
      const next = await runLiveness(withUsageErrors(create), this.world.name, this.#job)
      const later = next.result.violation ? [] : liveness.slice(i + 1)
      this.#note(next, { liveness: [...liveness.slice(0, i), next.result, ...later] })
      const states = this.work.states + result.uniqueStates
      this.work = { states, runs: exploration.runs }
    }
  }

  /** Frees the states. The outcome stays as it is. */
  close(): void {
    this.#exploration = undefined
  }

  /** Returns the number of states that it was to expand. */
  #advance(exploration: Exploration<AnyNode>, maxStates: number): number {
    const share = Math.ceil(this.work.states * sharePerMeasurement)
    const states = Math.min(maxStates, Math.max(minStatesPerMeasurement, share))
    this.hasEnded = !exploration.advance(states)
    const { uniqueStates, depth } = exploration.progress()
    this.work = { states: uniqueStates, runs: exploration.runs }
    while (this.workByDepth.length <= depth) this.workByDepth.push(this.work)
    if (this.hasEnded) this.workByDepth.push(this.work)
    return states
  }

  #note({ wallSeconds, interrupted }: Ended, found: Partial<Searched>): void {
    const seconds = this.searched.wallSeconds + wallSeconds
    this.searched = { ...this.searched, ...found, wallSeconds: seconds, interrupted }
  }
}

function livenessChecks(
  search: Exploration<AnyNode>,
  { goal, goals = [], progress, asked, options: { protocol } }: CheckedWorld,
  maxSteps: number,
): (() => LivenessCheck<AnyNode> | GoalCheck<AnyNode>)[] {
  if (goal) return [() => new LivenessCheck(search, goal)]
  // The deep search and the simulations check the goals too, so only `--liveness` waits for a proof.
  const limit = asked ? undefined : maxSteps
  return [...goals, ...(progress ? (['progress'] as const) : [])].map(
    (one) => () => new GoalCheck(search, protocol as Protocol, one, limit),
  )
}
