import { optionsOfSubject } from '@quorate/model-checker/counterexample/counterexample-replay'
import { maxOf, type Protocol } from '@quorate/protocol-api'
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
    runs: runsOf(trials),
    depth: maxOf(
      results.map(({ depth }) => depth),
      0,
    ),
    healedStates: results.reduce((sum, { healedStates }) => sum + healedStates, 0),
    seconds: wallSeconds,
    worlds: [...new Set(trials.map(({ task }) => task.world.name))],
  }
}

function runsOf(trials: DeepOutcome['trials']): number {
  return trials.reduce(
    (sum, { result: { certainty } }) => sum + (certainty.kind === 'sampled' ? certainty.walks : 0),
    0,
  )
}

/** The last trial in each world, with the work of all its trials, in the form of an exhaustive search of it. */
export function searchedWorlds(
  protocol: Protocol,
  { seed, trials, wallSeconds, interrupted }: DeepOutcome,
): SearchedWorld[] {
  const last = trials.filter(
    ({ task }, i) => trials.findLastIndex((one) => one.task.world.name === task.world.name) === i,
  )
  return last.map(({ task, result: own }) => {
    const { world } = task
    const inWorld = trials.filter((one) => one.task.world.name === world.name)
    // The trial's own seed is derived from the user's.
    const sample = { seed, walks: runsOf(inWorld), steps: stepsOf(inWorld) }
    const result = { ...own, certainty: { kind: 'sampled', ...sample } } as const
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
