import type { PolicyChoices } from '@quorate/user-chains/built-in-policies'
import { authorsStrategies, distinct, type Strategy } from '@quorate/user-chains/strategy'
import { metrics as allMetrics, type Metric } from './revenue.ts'
import { StrategySearch } from './search.ts'
import type { Study } from './study.ts'
import {
  firstHashShare,
  hashShareGrid,
  leastPayingOnGrid,
  type Measurement,
  measure,
  type Threshold,
  thresholdOf,
} from './thresholds.ts'

type ByMetric<Value> = { readonly [metric in Metric]?: Value | undefined }

/** The best that was found with one hash share. */
interface Point {
  readonly hashShare: number
  readonly honestShare: number
  readonly best: ByMetric<Measurement>
}

export interface CheatingStudy {
  readonly thresholds: ByMetric<Threshold>
  /** Each threshold's strategy, with a hash share at which a run of a few thousand blocks shows its gain. */
  readonly shown: ByMetric<Measurement>
  /** One for each share of the grid. */
  readonly points: readonly Point[]
  /** Whether the budget has kept a variant of a strategy from being tried. */
  readonly isSearchCutShort: boolean
  /** The strategies that the budget has kept from being measured with some hash share, before the thresholds were known. */
  readonly overBudget: readonly Strategy[]
}

const lastHashShare = hashShareGrid.at(-1) as number

/** The share of the remaining budget that each step may use, in the order of the steps. */
const budgetShares = {
  firstSearch: 0.25,
  coarseThresholds: 0.15,
  secondSearch: 0.2,
  thresholds: 0.7,
  lastSearch: 0.3,
  point: 0.1,
} as const

/**
 * Searches the strategies with one hash share, again near the threshold of the best ones, and then narrows the
 * thresholds down. A last search with a large share serves the table of revenues, and finds strategies that break the chain.
 * @param patterns the patterns of timestamps that are worth trying
 * @param only the one strategy to try
 * @throws RuleError
 */
export function studyCheating(
  study: Study,
  patterns: readonly Partial<PolicyChoices>[],
  only?: Strategy,
): CheatingStudy {
  const { budget, calibration, rules } = study
  const metrics = calibration.settlingBlocks === null ? (['share'] as const) : allMetrics
  const finalists = new Map<number, Strategy[]>()
  const searchAt = (hashShare: number, budgetShare: number, isThorough = true) => {
    if (only) return false
    const search = new StrategySearch(study, hashShare, budget.part(budgetShare), patterns)
    finalists.set(hashShare, search.finalists(metrics, isThorough))
    return search.isCutShort
  }
  const given = only ? [only] : authorsStrategies(rules)
  const candidates = () => distinct([...[...finalists.values()].flat(), ...given])
  let isSearchCutShort = searchAt(firstHashShare, budgetShares.firstSearch, false)
  const coarse = budget.part(budgetShares.coarseThresholds)
  const nearShare = metrics
    .flatMap((metric) => leastPayingOnGrid(study, candidates(), metric, coarse))
    .reduce((least, { hashShare }) => Math.min(least, hashShare), lastHashShare)
  if (searchAt(nearShare, budgetShares.secondSearch)) isSearchCutShort = true
  const fine = budget.part(budgetShares.thresholds)
  const thresholds: ByMetric<Threshold> = Object.fromEntries(
    // The second metric can use the runs of the first, so it needs less.
    metrics.map((metric, i) => [
      metric,
      thresholdOf(study, candidates(), metric, fine.part(i === 0 ? 0.6 : 1)),
    ]),
  )
  const overBudget = distinct(study.overBudget)
  const shown = Object.fromEntries(
    metrics.map((metric) => [metric, shownOf(study, thresholds[metric], metric)]),
  )
  if (nearShare < lastHashShare) searchAt(lastHashShare, budgetShares.lastSearch, false)
  const winners = Object.values(thresholds).flatMap((one) => one?.strategy ?? [])
  const points = hashShareGrid.toReversed().map((hashShare) => {
    const searched = [...finalists.keys()].filter((share) => share <= hashShare)
    const nearest = searched.reduce((greatest, share) => Math.max(greatest, share), 0)
    // Below the thresholds nothing pays, so one strategy is enough for the table.
    const found = finalists.get(nearest) ?? (winners.length > 0 ? [] : candidates().slice(0, 1))
    return pointAt(
      study,
      hashShare,
      distinct([...winners, ...found, ...given]),
      metrics,
      thresholds,
    )
  })
  return { thresholds, shown, points: points.reverse(), isSearchCutShort, overBudget }
}

/** A short run shows a gain only well above the threshold, and only for a large miner. */
const [minShownLead, minShownShare] = [0.05, 0.3]

function shownOf(study: Study, threshold: Threshold | undefined, metric: Metric) {
  if (!threshold || threshold.hashShare > lastHashShare) return undefined
  const wanted = Math.max(minShownShare, threshold.hashShare + minShownLead)
  const hashShare = hashShareGrid.find((share) => share >= wanted) ?? lastHashShare
  // If the budget is spent, the coarse search may still have measured the strategy with its first share.
  return [hashShare, firstHashShare]
    .filter((share) => share >= threshold.hashShare)
    .map((share) => measure(study, threshold.strategy, share, metric, study.budget.part(0)))
    .find((result) => typeof result === 'object')
}

function pointAt(
  study: Study,
  hashShare: number,
  strategies: readonly Strategy[],
  metrics: readonly Metric[],
  thresholds: ByMetric<Threshold>,
): Point {
  const bestBy = (metric: Metric) => {
    const threshold = thresholds[metric]
    const measured = strategies.flatMap((strategy) => {
      // Only a gain that is known to exist gets a larger sample.
      const isKnown = strategy === threshold?.strategy && hashShare >= threshold.hashShare
      const part = study.budget.part(isKnown ? budgetShares.point : 0)
      const result = measure(study, strategy, hashShare, metric, part)
      return typeof result === 'object' ? [result] : []
    })
    const isBetter = (one: Measurement, best: Measurement) =>
      one.pays === best.pays ? one.gain.value - one.gain.margin / 4 > best.gain.value : one.pays
    return measured.reduce<Measurement | undefined>(
      (best, one) => (!best || isBetter(one, best) ? one : best),
      undefined,
    )
  }
  const best = Object.fromEntries(metrics.map((metric) => [metric, bestBy(metric)]))
  return { hashShare, honestShare: study.honestShare(hashShare)?.value ?? hashShare, best }
}
