import { totalmem } from 'node:os'
import type { View } from '@quorate/core/model'
import {
  bitstate,
  DepthFirst,
  Exploration,
  type ExplorationResult,
  Guided,
  LivenessCheck,
  type LivenessResult,
  sampleWorld,
} from '@quorate/core/model-checker'
import { type Ended, untilInterrupted } from '../process/until-interrupted.ts'
import { asUsage, type CheckedWorld } from './check-subject.ts'
import { exploreInThreads } from './depth-first-threads.ts'
import { ProgressReport, runLiveness, runSearch, type Search } from './run-search.ts'
import type { SearchChoice } from './search-flags.ts'

/** The outcome of the search of one world. */
export interface Searched extends Ended {
  readonly result: ExplorationResult
  /** Undefined if liveness was not to be checked, or the search did not see all states. */
  readonly liveness: LivenessResult | undefined
}

/** By default, a breadth-first search may use this share of the machine's memory for its states. */
const defaultMemoryShare = 0.5

/** The default size of the bit array of a bitstate search. */
const defaultBitstateBytes = 2 ** 27

/**
 * Searches a world in the chosen way, with a progress line on stderr. Ctrl-C ends it early.
 * @param subject the protocol or model, as the user typed it
 * @throws UsageError for a world that cannot be searched like that
 */
export async function searchWorld(
  subject: string,
  world: CheckedWorld,
  choice: SearchChoice,
): Promise<Searched> {
  const { options, name } = world
  if (world.sampled)
    return plainSearch(
      asUsage(() => sampleWorld(options)),
      name,
    )
  switch (choice.name) {
    case 'breadth-first':
      return breadthFirst(world, choice)
    case 'depth-first':
      return depthFirst(subject, world, choice)
    case 'bitstate': {
      const bytes = choice.memoryBytes ?? defaultBitstateBytes
      return plainSearch(
        asUsage(() => bitstate(options, { bytes })),
        name,
      )
    }
    case 'guided': {
      const { seed, steps } = choice
      return plainSearch(
        asUsage(() => new Guided(options, { seed, steps })),
        name,
      )
    }
  }
}

async function breadthFirst(world: CheckedWorld, choice: SearchChoice): Promise<Searched> {
  const { symmetry, reduction, memoryBytes = Math.floor(totalmem() * defaultMemoryShare) } = choice
  const options = { ...world.options, symmetry, reduction, memoryBytes }
  const search = asUsage(() => new Exploration(options))
  const ended = await runSearch(search, world.name)
  const result = search.result()
  const isGraph = symmetry === 'none' && reduction === 'none'
  if (!world.goal || !isGraph || !result.complete || ended.interrupted) {
    return { ...ended, result, liveness: undefined }
  }
  const check = asUsage(
    () => new LivenessCheck(search, world.goal as NonNullable<typeof world.goal>),
  )
  const second = await runLiveness(check, world.name)
  return {
    wallSeconds: ended.wallSeconds + second.wallSeconds,
    interrupted: second.interrupted,
    result,
    liveness: second.result,
  }
}

async function plainSearch(search: Search, name: string): Promise<Searched> {
  const ended = await runSearch(search, name)
  return { ...ended, result: search.result(), liveness: undefined }
}

/** A world with fewer states than this is done before threads have started. */
const fewStates = 50_000

async function depthFirst(
  subject: string,
  world: CheckedWorld,
  choice: SearchChoice,
): Promise<Searched> {
  const { threads, memoryBytes } = choice
  // Made in any case, since it refuses a world that cannot be searched like this.
  const search = asUsage(() => new DepthFirst(world.options))
  // Only the table that threads share keeps within a limit of memory.
  const isAlone = threads === 1 && memoryBytes === undefined
  return isAlone ? plainSearch(search, world.name) : inThreads(subject, world, choice)
}

async function inThreads(
  protocol: string,
  { data, name, limits = {} }: CheckedWorld,
  { threads, memoryBytes }: SearchChoice,
): Promise<Searched> {
  const report = new ProgressReport(name)
  const { result, ...ended } = await untilInterrupted((signal) =>
    exploreInThreads(
      { protocol, world: data as { readonly [name: string]: View } },
      {
        threads,
        aloneStates: fewStates,
        signal,
        limits,
        onProgress: (progress) => report.show(progress),
        ...(memoryBytes === undefined ? {} : { maxBytes: memoryBytes }),
      },
    ),
  )
  report.clear()
  return { ...ended, result, liveness: undefined }
}
