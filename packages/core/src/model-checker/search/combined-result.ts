import { greatestOf, leastOf } from '../../model/index.ts'
import type { AnyNode } from '../../model/machine.ts'
import type { Certainty } from '../fingerprints/certainty.ts'
import type { ExploreOptions } from '../setup/options.ts'
import type { ExplorationResult, ExploredViolation } from './exploration.ts'

/** What one search has seen, as plain data. It may be one of several that share what they have seen. */
export interface Tally {
  /** States that it was the first to see. */
  readonly uniqueStates: number
  readonly generatedStates: number
  /** The most events in a row that it took. */
  readonly depth: number
  /**
   * How many states were not expanded because of the bound of the depth. A search that finds a shorter
   * path to such a state takes it off its own count, so the number may be below zero.
   */
  readonly atLimit: number
  /** Whether no state waits to be expanded. */
  readonly exhausted: boolean
  readonly nodeStates: number
  readonly envelopes: number
  readonly runs: number
  readonly exampleDepths: readonly (number | undefined)[]
  readonly violation: ExploredViolation | undefined
}

/**
 * The result of several searches that share what they have seen. Each state was counted by one of them.
 * States of single nodes and messages were counted by every search for itself: of these the result has
 * the largest count.
 */
export function tallied<N extends AnyNode>(
  { bounds = {}, sometimes = [] }: Pick<ExploreOptions<N>, 'bounds' | 'sometimes'>,
  tallies: readonly Tally[],
  certainty: Certainty,
): ExplorationResult {
  const sum = (of: (tally: Tally) => number) => tallies.reduce((all, one) => all + of(one), 0)
  const most = (of: (tally: Tally) => number) => greatestOf(tallies.map(of))
  const violation = shortest(tallies)
  const exhausted = tallies.every((tally) => tally.exhausted) && sum((one) => one.atLimit) === 0
  const complete = !violation && exhausted && certainty.kind === 'hashed'
  return {
    verdict: violation ? 'violated' : complete ? 'held' : 'inconclusive',
    uniqueStates: sum((one) => one.uniqueStates),
    generatedStates: sum((one) => one.generatedStates),
    depth: most((one) => one.depth),
    complete,
    certainty,
    bounds,
    nodeStates: most((one) => one.nodeStates),
    envelopes: most((one) => one.envelopes),
    runs: sum((one) => one.runs),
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
  return known.length === 0 ? undefined : leastOf(known)
}
