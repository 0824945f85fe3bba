import { maxOf, type Protocol } from '@quorate/core/model'
import { optionsOfSubject } from '@quorate/core/model-checker/counterexample/counterexample-replay'
import { type DeepOutcome, stepsOf } from './random-searches.ts'
import type { SearchedWorld } from './search-world.ts'
import { worldText } from './world-text.ts'

/** What the deep search has done. It proves nothing. */
export interface DeepSearchReport {
  readonly seed: number
  readonly steps: number
  readonly runs: number
  /** The number of events in the longest run. */
  readonly depth: number
  /** The number of states in which the network was healed, and progress was demanded. */
  readonly healedStates: number
  readonly seconds: number
  /** The names of the worlds that were searched. */
  readonly worlds: readonly string[]
}

export function deepSearchReport({ seed, trials, wallSeconds }: DeepOutcome): DeepSearchReport {
  const results = trials.map(({ result }) => result)
  return {
    seed,
    steps: stepsOf(trials),
    runs: results.reduce(
      (sum, { certainty }) => sum + (certainty.kind === 'sampled' ? certainty.walks : 0),
      0,
    ),
    depth: maxOf(
      results.map(({ depth }) => depth),
      0,
    ),
    healedStates: results.reduce((sum, { healedStates }) => sum + healedStates, 0),
    seconds: wallSeconds,
    worlds: [...new Set(trials.map(({ task }) => task.world.name))],
  }
}

/** The last trial in each world, in the form of an exhaustive search of it. */
export function searchedWorlds(
  protocol: Protocol,
  { seed, trials, wallSeconds, interrupted }: DeepOutcome,
): SearchedWorld[] {
  const last = trials.filter(
    ({ task }, i) => trials.findLastIndex((one) => one.task.world.name === task.world.name) === i,
  )
  return last.map(({ task, result: own }) => {
    const { world } = task
    // The trial's own seed is derived from the user's.
    const { certainty } = own
    const result =
      certainty.kind === 'sampled' ? { ...own, certainty: { ...certainty, seed } } : own
    const options = optionsOfSubject({ protocol: task.protocol, world: world as never })
    return {
      world: { name: world.name, what: worldText(protocol, world), data: world, options },
      searched: {
        wallSeconds: wallSeconds / last.length,
        interrupted,
        result,
        liveness: [],
      },
    }
  })
}
