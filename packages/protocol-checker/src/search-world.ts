import { totalmem } from 'node:os'
import type { Ended, Job } from '@quorate/jobs/job'
import { Exploration, type ExplorationResult, type LivenessResult } from '@quorate/model-checker'
import { DeepSearch, sampleSettings } from '@quorate/model-checker/deep/deep-search'
import { GoalCheck } from '@quorate/model-checker/liveness/goal-check'
import { LivenessCheck } from '@quorate/model-checker/liveness/liveness'
import { bitstate } from '@quorate/model-checker/search/bitstate'
import { DepthFirst } from '@quorate/model-checker/search/depth-first'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { AnyNode, Protocol, View } from '@quorate/protocol-api'
import type { CheckedWorld } from './check-subject.ts'
import { exploreInThreads } from './depth-first-threads.ts'
import { progressReporter, runLiveness, runSearch, type Search } from './run-search.ts'
import type { SearchChoice } from './search-choice.ts'

/** The outcome of the search of one world. */
export interface Searched extends Ended {
  readonly result: ExplorationResult
  /** One for each goal, up to the first that is violated. Empty if the search did not see all states. */
  readonly liveness: readonly LivenessResult[]
}

export interface SearchedWorld {
  readonly world: CheckedWorld
  readonly searched: Searched
}

/** By default, a breadth-first search may use this share of the machine's memory for its states. */
const defaultMemoryShare = 0.5

/** The steps of the runs that continue a chosen world beyond its bounds, for one goal. */
const maxGoalSteps = 200_000

const modelSteps = 1_000_000
/** A model is searched in one trial, whose cached steps must fit into memory. */
const maxModelSteps = 25_000_000

/** An amount of work, in unique states and in runs of the protocol's code. It is the same on every machine. */
export interface Work {
  readonly states: number
  readonly runs: number
}

/** The states between two checks of a limit on the work. */
const statesPerCheck = 500

/** The default size of the bit array of a bitstate search. */
const defaultBitstateBytes = 2 ** 27

/**
 * Searches a world in the chosen way, until it is done or the job is aborted.
 * @param subject the protocol or model, as the user typed it
 * @param maxWork ends a breadth-first search or a sample early
 * @throws UsageError for a world that cannot be searched like that
 */
export async function searchWorld(
  subject: string,
  world: CheckedWorld,
  choice: SearchChoice,
  job: Job,
  maxWork?: Work,
): Promise<Searched> {
  const { options } = world
  const plainSearch = async (create: () => Search): Promise<Searched> => {
    const search = withUsageErrors(create)
    const ended = await runSearch(search, world.name, job)
    return { ...ended, result: search.result(), liveness: [] }
  }
  const steps = Math.min(sampleSettings.steps, maxWork?.states ?? Number.POSITIVE_INFINITY)
  if (world.sampled) return plainSearch(() => new DeepSearch(options, { ...sampleSettings, steps }))
  const { threads, memoryBytes } = choice
  switch (choice.name) {
    case 'breadth-first':
      return breadthFirst(world, choice, job, maxWork)
    case 'depth-first': {
      // Made in any case, since it refuses a world that cannot be searched like this.
      const search = withUsageErrors(() => new DepthFirst(options))
      // Only the table that threads share keeps within a limit of memory.
      const isAlone = threads === 1 && memoryBytes === undefined
      return isAlone ? plainSearch(() => search) : inThreads(subject, world, choice, job)
    }
    case 'bitstate':
      return plainSearch(() => bitstate(options, { bytes: memoryBytes ?? defaultBitstateBytes }))
    case 'deep':
      // Only a reference model gets here. It has no declaration from which trials could be derived.
      return plainSearch(
        () =>
          new DeepSearch(options, {
            seed: choice.seed,
            steps: Math.min(choice.steps ?? modelSteps, maxModelSteps),
          }),
      )
  }
}

async function breadthFirst(
  world: CheckedWorld,
  choice: SearchChoice,
  job: Job,
  maxWork: Work | undefined,
): Promise<Searched> {
  const { symmetry, reduction, memoryBytes = Math.floor(totalmem() * defaultMemoryShare) } = choice
  const options = { ...world.options, symmetry, reduction, memoryBytes }
  const search = withUsageErrors(() => new Exploration(options))
  const ended = await runSearch(maxWork ? capped(search, maxWork) : search, world.name, job)
  const result = search.result()
  const isGraph = symmetry === 'none' && reduction === 'none'
  const checks = isGraph && result.complete ? livenessChecks(search, world, maxWork) : []
  const results: LivenessResult[] = []
  let { wallSeconds, interrupted } = ended
  for (const create of checks) {
    if (interrupted || results.at(-1)?.violation) break
    const next = await runLiveness(withUsageErrors(create), world.name, job)
    results.push(next.result)
    wallSeconds += next.wallSeconds
    interrupted = next.interrupted
  }
  return { wallSeconds, interrupted, result, liveness: results }
}

function livenessChecks(
  search: Exploration<AnyNode>,
  { goal, goals = [], progress, asked, options: { protocol } }: CheckedWorld,
  maxWork: Work | undefined,
): (() => LivenessCheck<AnyNode> | GoalCheck<AnyNode>)[] {
  if (goal) return [() => new LivenessCheck(search, goal)]
  // The deep search and the simulations check the goals too, so only `--liveness` waits for a proof.
  const maxSteps = asked ? undefined : (maxWork?.runs ?? maxGoalSteps)
  return [...goals, ...(progress ? (['progress'] as const) : [])].map(
    (one) => () => new GoalCheck(search, protocol as Protocol, one, maxSteps),
  )
}

function capped(search: Search, max: Work): Search {
  const isWithinCap = ({ uniqueStates, runs }: ExplorationResult) =>
    uniqueStates < max.states && runs < max.runs
  return {
    advance: () => search.advance(statesPerCheck) && isWithinCap(search.result()),
    progress: () => search.progress(),
    result: () => search.result(),
  }
}

/** A world with fewer states than this is done before threads have started. */
const fewStates = 50_000

async function inThreads(
  protocol: string,
  { data, name, limits = {} }: CheckedWorld,
  { threads, memoryBytes }: SearchChoice,
  job: Job,
): Promise<Searched> {
  const before = job.wallSeconds
  const result = await exploreInThreads(
    { protocol, world: data as { readonly [name: string]: View } },
    {
      threads,
      aloneStates: fewStates,
      signal: job.signal,
      limits,
      onProgress: progressReporter(name, job),
      ...(memoryBytes === undefined ? {} : { maxBytes: memoryBytes }),
    },
  )
  const wallSeconds = job.wallSeconds - before
  return { wallSeconds, interrupted: job.signal.aborted, result, liveness: [] }
}
