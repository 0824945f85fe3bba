import { maxOf, minOf } from '@quorate/protocol-api'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { verdictOfSearch } from '@quorate/protocol-api/contract/verdict'
import type { Certainty } from '../fingerprints/certainty.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { maxExamined } from '../world/history.ts'
import type { ExplorationResult, ExploredViolation } from './exploration.ts'

/** The counters of one search, as plain data. Several searches may share a visited set. */
export interface Tally {
  /** The states that this search visited first. */
  readonly uniqueStates: number
  readonly generatedStates: number
  /** The greatest depth reached. */
  readonly depth: number
  /**
   * The number of states left unexpanded by the depth bound. A search that finds a shorter path to such a
   * state subtracts it from its own count, so the number may be negative.
   */
  readonly atLimit: number
  /** Whether its frontier is empty. */
  readonly exhausted: boolean
  readonly nodeStates: number
  readonly envelopes: number
  /** The values that `host.random()` returned. */
  readonly draws?: readonly number[]
  readonly faults?: ExplorationResult['faults']
  readonly runs: number
  readonly hasDecided?: boolean
  readonly decidedValues?: readonly string[]
  readonly hasChangedState?: boolean
  readonly examined?: ExplorationResult['examined']
  readonly exampleDepths: readonly (number | undefined)[]
  readonly violation: ExploredViolation | undefined
}

/**
 * Combines the results of searches that share a visited set. Each global state was counted by exactly one of
 * them. Each counted local states and messages separately, so for these the result has the maximum.
 */
export function tallied<N extends AnyNode>(
  { bounds = {}, sometimes = [] }: Pick<ExploreOptions<N>, 'bounds' | 'sometimes'>,
  tallies: readonly Tally[],
  certainty: Certainty,
): ExplorationResult {
  const sum = (of: (tally: Tally) => number) => tallies.reduce((all, one) => all + of(one), 0)
  const most = (of: (tally: Tally) => number) => maxOf(tallies.map(of))
  const uniqueStates = sum((one) => one.uniqueStates)
  const violation = shortest(tallies)
  const exhausted = tallies.every((tally) => tally.exhausted) && sum((one) => one.atLimit) === 0
  const complete = !violation && exhausted && certainty.kind === 'hashed'
  return {
    verdict: verdictOfSearch(violation, complete, uniqueStates),
    uniqueStates,
    generatedStates: sum((one) => one.generatedStates),
    depth: most((one) => one.depth),
    complete,
    certainty,
    bounds,
    draws: [...new Set(tallies.flatMap((one) => one.draws ?? []))],
    faults: [...new Set(tallies.flatMap((one) => one.faults ?? []))].sort(),
    nodeStates: most((one) => one.nodeStates),
    envelopes: most((one) => one.envelopes),
    runs: sum((one) => one.runs),
    hasDecided: tallies.some((one) => one.hasDecided),
    decidedValues: [...new Set(tallies.flatMap((one) => one.decidedValues ?? []))].sort(),
    hasChangedState: tallies.some((one) => one.hasChangedState),
    examined: maxExamined(tallies.flatMap(({ examined = {} }) => Object.entries(examined))),
    sometimes: sometimes.map(({ property }, i) => ({
      property,
      depth: leastKnown(tallies.map(({ exampleDepths }) => exampleDepths[i])),
    })),
    violation,
  }
}

function shortest(tallies: readonly Tally[]): ExploredViolation | undefined {
  const found = tallies.flatMap(({ violation }) => (violation ? [violation] : []))
  return found.sort((left, right) => left.path.length - right.path.length)[0]
}

function leastKnown(numbers: readonly (number | undefined)[]): number | undefined {
  const known = numbers.filter((number) => number !== undefined)
  return known.length === 0 ? undefined : minOf(known)
}
