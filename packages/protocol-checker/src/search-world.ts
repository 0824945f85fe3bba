import type { Job } from '@quorate/jobs/job'
import { DeepSearch, sampleSettings } from '@quorate/model-checker/deep/deep-search'
import { bitstate } from '@quorate/model-checker/search/bitstate'
import { DepthFirst } from '@quorate/model-checker/search/depth-first'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { View } from '@quorate/protocol-api'
import { BreadthFirstSearch } from './breadth-first-search.ts'
import type { CheckedWorld } from './check-subject.ts'
import { exploreInThreads } from './depth-first-threads.ts'
import { progressReporter, runSearch, type Search } from './run-search.ts'
import type { SearchChoice } from './search-choice.ts'
import type { Work } from './search-work.ts'
import type { Searched } from './searched.ts'

export interface SearchedWorld {
  readonly world: CheckedWorld
  readonly searched: Searched
}

const modelSteps = 1_000_000
/** A model is searched in one trial, whose cached steps must fit into memory. */
const maxModelSteps = 25_000_000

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
  const search = new BreadthFirstSearch(world, choice, job)
  await search.continueWithin(maxWork)
  return search.searched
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
