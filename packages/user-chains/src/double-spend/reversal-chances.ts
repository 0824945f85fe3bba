import type { Random } from '@quorate/protocol-api'
import { Budget } from '../budget.ts'
import { timestampLies } from '../false-timestamps.ts'
import type { Strategy } from '../strategy.ts'
import { type RaceOutcome, type RaceSettings, runRace } from './race.ts'
import {
  boundedBy,
  type Chance,
  type Estimate,
  estimate,
  type Ratios,
  type Sampler,
} from './sampling.ts'

/** The chances that an attacker with a given share of the hash power undoes a payment. */
export interface ReversalChances {
  /** The attacker's share of all hash power. */
  readonly hashShare: number
  /** For each number of confirmations that was tried, the chance that the attacker undoes the payment. */
  readonly byDepth: readonly Chance[]
  /**
   * The chance that the attacker undoes the payment after the chain's rule `final` has declared the payment's block
   * final. Null if no block becomes final.
   */
  readonly final: Chance | null
  /**
   * The chance that the attacker can split the network. In a split, the nodes that were online refuse the attacker's
   * branch, but a node that was offline adopts that branch and stays on it.
   */
  readonly split: Chance
  /** The best attack on a final block, as `quorate run` names it: the value for `--byzantine`, and its parameters. */
  readonly strategy: {
    readonly attack: string
    readonly parameters: { readonly [name: string]: number }
  }
  /**
   * The kind of false timestamp that raised one of the attacker's chances. Null if false timestamps did not help the
   * attacker.
   */
  readonly falseTimestamps: 'earliest' | 'latest' | null
  /**
   * True if work alone decided every simulated race: the honest nodes switched to the attacker's branch exactly when
   * that branch had more work than their own.
   */
  readonly followsMostWork: boolean
  /** The number of simulated races between the attacker and the honest miners from which the chances were estimated. */
  readonly races: number
}

type Races = Readonly<Record<Sampler, readonly RaceOutcome[]>>

/** Each sampler's share of the blocks and of the budget. */
const samplerShares = { plain: 0.3, even: 0.6, lucky: 0.1 }
/** Each sampler gets the greater number of races if the budget allows that, and else the smaller. */
const [minRaces, wantedRaces] = [5, 20]

/**
 * Measures the chances of one attack.
 * @param strategy the name of the policy in `settings`
 * @param blocks of all races together
 * @throws RuleError
 */
export function reversalChances(
  settings: RaceSettings,
  strategy: Strategy,
  blocks: number,
  random: Random,
  budget: Budget,
): {
  readonly chances: ReversalChances
  readonly hasReadView: boolean
  readonly minedBlocks: number
} {
  const maxRaceOperations = budget.operations / (2 * minRaces)
  const run = (sampler: Sampler) => {
    const part = new Budget(samplerShares[sampler] * budget.operations)
    const outcomes: RaceOutcome[] = []
    let left = samplerShares[sampler] * blocks
    const isWanted = () => (left > 0 || outcomes.length < wantedRaces) && !part.isSpent
    while (outcomes.length < minRaces || isWanted()) {
      const outcome = runRace(settings, sampler, random, new Budget(maxRaceOperations))
      outcomes.push(outcome)
      left -= outcome.blocks + 1
    }
    return outcomes
  }
  const races = { plain: run('plain'), even: run('even'), lucky: run('lucky') }
  const lie = (['earliest', 'latest'] as const).find(
    (name) => timestampLies[name] === strategy.parameters.attackTimestamps,
  )
  return {
    chances: { ...chancesOf(settings, races), strategy, falseTimestamps: lie ?? null },
    hasReadView: races.even.some((race) => race.hasReadView),
    minedBlocks: Object.values(races)
      .flat()
      .reduce((sum, race) => sum + race.blocks + 1, 0),
  }
}

function chancesOf({ hashShare, depths, history }: RaceSettings, races: Races) {
  const all = Object.values(races).flat()
  const wasRefused = all.some((race) => race.wasRefused)
  // If more work has always won, the gambler's ruin finishes a race that reached its limit. Otherwise it is a bound.
  const estimateOf = (eventOf: (race: RaceOutcome) => Ratios | undefined, isReversal = true) =>
    estimate(races, (race) => {
      const ratios = eventOf(race)
      if (ratios) return { ratios, value: 1, open: 0 }
      if (race.isNegligible) return { ratios: race.end, value: 0, open: 1 }
      // A majority gets the most work in the end, however early the budget has ended its race.
      if (race.isUnfinished && (wasRefused || hashShare < 0.5))
        return { ratios: race.end, value: 0, open: race.catchUpChance }
      const rest = race.wasRefused ? 0 : race.catchUpChance
      if (wasRefused) return { ratios: race.end, value: 0, open: rest }
      return { ratios: race.end, value: isReversal ? rest : 0, open: 0 }
    })
  const byDepth = depths.map((_, i) => estimateOf((race) => race.undone[i]))
  const bounded = (harder: Estimate, depth: number) =>
    boundedBy(
      harder,
      byDepth.filter((_, i) => (depths[i] as number) <= depth),
    )
  const finalDepth = all.reduce(
    (least, race) => Math.min(least, race.finalDepth ?? least),
    history.finalDepth ?? 0,
  )
  const final = estimateOf(
    (race) => race.finalUndone,
    all.some((race) => race.finalDepth),
  )
  return {
    hashShare,
    byDepth: byDepth.map((one, i) => bounded(one, depths[i] as number)),
    final: history.finalDepth === undefined ? null : bounded(final, finalDepth),
    split: estimateOf((race) => race.split, false).chance,
    followsMostWork: !wasRefused && !all.some((race) => race.wonWithoutWork),
    races: all.length,
  }
}
