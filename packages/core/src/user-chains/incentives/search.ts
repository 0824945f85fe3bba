import { type PolicyChoices, policyParameters } from '../built-in-policies.ts'
import { uncleChoices } from '../chosen-uncles.ts'
import { timestampLies } from '../false-timestamps.ts'
import { difference, type Measured } from '../measured.ts'
import { unlessBroken } from './broken-chain.ts'
import type { Batch } from './lottery.ts'
import type { Metric } from './revenue.ts'
import {
  honestMining,
  negligible,
  type Strategy,
  type Study,
  selfishMining,
  withChoices,
} from './study.ts'

/** The hash shares at which all strategies are tried. */
export const hashShareGrid = [0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45]
/** A threshold is a multiple of a quarter of a point, below a half. */
const stepsPerUnit = 400
export const minHashShare = 1 / stepsPerUnit
export const maxHashShare = 0.49

/** The best that was found at one hash share, by one metric. */
export interface Best {
  readonly hashShare: number
  readonly strategy: Strategy
  /** Measured on fresh seeds. */
  readonly revenue: Measured
  readonly pays: boolean
  /** The best strategy of each kind. One of them may also pay with less hash power. */
  readonly finalists: readonly Strategy[]
}

/** One decision of the attacker. */
interface Choice {
  readonly options: readonly Partial<PolicyChoices>[]
  /** By how many margins an option must be better. A lie must clearly help, or the report would blame a sound rule. */
  readonly margins: number
}

const stubbornness: readonly Choice[] = [
  [0, 1, 2, 3].map((attackEqualFork) => ({ attackEqualFork })),
  [0, 1].map((attackLeadStubborn) => ({ attackLeadStubborn })),
  [0, 1, 2, 3].map((attackTrail) => ({ attackTrail })),
].map((options) => ({ options, margins: 0.25 }))

/** A second start, since the kinds of stubbornness may help only together. */
const allStubborn = withChoices(selfishMining, {
  attackEqualFork: 1,
  attackLeadStubborn: 1,
  attackTrail: 1,
})

/** The lies that the rules react to, with those that `valid` has failed to reject. */
function liesOf(study: Study): Choice[] {
  const { accepted, maxAheadIntervals, readsTimestamps } = study.calibration
  const { earliest, latest } = timestampLies
  const defaultLie = policyParameters.attackMaxLie.initial
  const timestamps = [0, earliest, latest].map((lie) => [lie, defaultLie])
  if (maxAheadIntervals > defaultLie) timestamps.push([latest, maxAheadIntervals])
  if (accepted.includes('past')) timestamps.push([earliest, farBackIntervals])
  const uncles: number[] = [0, uncleChoices.onlyOwn, uncleChoices.none]
  if (accepted.some((kind) => kind !== 'future' && kind !== 'past'))
    uncles.push(uncleChoices.anyOwn)
  const choices: Choice['options'][] = []
  if (readsTimestamps)
    choices.push(
      timestamps.map(([attackTimestamps = 0, attackMaxLie = 0]) => ({
        attackTimestamps,
        attackMaxLie,
      })),
    )
  if (study.chain.uncles) choices.push(uncles.map((attackUncles) => ({ attackUncles })))
  return choices.map((options) => ({ options, margins: 1 }))
}

/** Longer than any run. */
const farBackIntervals = 1_000_000

const keyOf = (strategy: Strategy) => JSON.stringify(strategy)
const distinct = (all: readonly Strategy[]) => [
  ...new Map(all.map((one) => [keyOf(one), one])).values(),
]

/** Searches the strategies at one hash share. All run on the same seeds, and each run serves both metrics. */
export class StrategySearch {
  readonly #study: Study
  readonly #hashShare: number
  /** Null for a strategy that has broken the chain. It is left out of the search, and the study has noted it. */
  readonly #samples = new Map<string, Batch[][] | null>()

  constructor(study: Study, hashShare: number) {
    this.#study = study
    this.#hashShare = hashShare
  }

  /**
   * @param only the one strategy to try
   * @returns undefined if every strategy breaks the chain
   */
  best(metric: Metric, only?: Strategy): Best | undefined {
    const finalists = only ? [only] : this.#finalists(metric)
    const winner = finalists.reduce((best, one) =>
      this.#beats(one, best, metric, 0.25) ? one : best,
    )
    let best: Best | undefined
    for (const strategy of distinct([winner, ...finalists])) {
      const gain = this.#gain(strategy, metric, 1)
      if (!gain || (best && gain.value + gain.margin <= 0)) continue
      const confirmed = confirm(this.#study, strategy, this.#hashShare, metric)
      const found = confirmed && { hashShare: this.#hashShare, strategy, ...confirmed, finalists }
      if (found?.pays) return found
      best ??= found
    }
    return best
  }

  /** Gains that are safe but small would lose to noise beside those of selfish mining, so each kind has its own search. */
  #finalists(metric: Metric): Strategy[] {
    const study = this.#study
    const differs = (one: Strategy, other: Strategy) =>
      study.fingerprint(one) !== study.fingerprint(other)
    const lies = liesOf(study)
    const cautious = [0.8, 0.95]
      .map((attackTieOdds) => withChoices(selfishMining, { attackTieOdds }))
      .filter((one) => differs(one, honestMining) && differs(one, selfishMining))
    // With less hash power, the simpler strategies come within noise of the optimum.
    const optimal =
      this.#hashShare < 0.4
        ? []
        : [withChoices(selfishMining, { attackOptimalFor: this.#hashShare })]
    const selfish = this.#beats(allStubborn, selfishMining, metric, 1) ? allStubborn : selfishMining
    // A stubborn strategy may look best in its samples, and break the chain only in the longer runs that confirm it.
    const climbed = this.#climb(selfish, [...lies, ...stubbornness], metric)
    const fallback = study.violations.length > 0 ? [selfishMining] : []
    return distinct([
      climbed,
      ...[honestMining, ...cautious, ...optimal].map((start) => this.#climb(start, lies, metric)),
      ...study.ownStrategies,
      ...fallback,
    ]).filter((one) => one !== honestMining)
  }

  /** Changes one choice at a time, for as long as that helps. */
  #climb(start: Strategy, choices: readonly Choice[], metric: Metric): Strategy {
    let best = start
    for (let pass = 0, before: Strategy | undefined; pass < 3 && best !== before; pass += 1) {
      before = best
      for (const { options, margins } of choices) {
        for (const option of options) {
          const other = withChoices(best, option)
          if (keyOf(other) !== keyOf(best) && this.#beats(other, best, metric, margins))
            best = other
        }
      }
    }
    return best
  }

  #beats(one: Strategy, other: Strategy, metric: Metric, margins: number): boolean {
    for (let runs = 1; ; runs *= 2) {
      const [gain, otherGain] = [this.#gain(one, metric, runs), this.#gain(other, metric, runs)]
      if (!gain || !otherGain) return gain !== undefined
      const lead = difference(gain, otherGain)
      // More runs are worth their time only if the wrong choice could cost a point.
      const isOpen = Math.abs(lead.value) < 1.5 * lead.margin && lead.margin > 0.01
      if (!isOpen || runs === 8) return lead.value > margins * lead.margin + negligible
    }
  }

  /** @returns undefined if the strategy breaks the chain */
  #gain(strategy: Strategy, metric: Metric, runs: number): Measured | undefined {
    const key = keyOf(strategy)
    const samples = this.#samples.has(key) ? this.#samples.get(key) : []
    if (!samples) return undefined
    const gain = unlessBroken(() => {
      while (samples.length < runs)
        samples.push(this.#study.sample(strategy, this.#hashShare, samples.length))
      return this.#study.gain(samples.slice(0, runs).flat(), metric, this.#hashShare)
    })
    this.#samples.set(key, gain ? samples : null)
    return gain
  }
}

/**
 * Measures a strategy on seeds that had no part in choosing it, since the best of many noisy results is too good.
 * It pays if its gain exceeds twice the margin, which is about four standard errors.
 * @returns undefined if it breaks the chain
 */
function confirm(study: Study, strategy: Strategy, hashShare: number, metric: Metric) {
  let batches: Batch[] = []
  for (const count of [16, 32, 112]) {
    const more = unlessBroken(() => study.runs(strategy, hashShare, `confirm ${count}`, count))
    if (!more) return undefined
    batches = batches.concat(more)
    const { value, margin } = study.gain(batches, metric, hashShare)
    const pays = value > 2 * margin + negligible
    const isHopeless = value < (count === 16 ? -margin / 4 : margin / 2) + negligible
    if (pays || isHopeless) return { revenue: study.revenue(batches, metric), pays }
  }
  return { revenue: study.revenue(batches, metric), pays: false }
}

/** The points of the curve above a threshold at which its strategy does better than what the search found there. */
export function improvedPoints(
  study: Study,
  curve: readonly Best[],
  found: Threshold,
  metric: Metric,
): Best[] {
  const { strategy } = found
  return curve.flatMap((point) => {
    if (point.pays || point.hashShare < found.hashShare) return []
    const confirmed = confirm(study, strategy, point.hashShare, metric)
    return confirmed && confirmed.revenue.value > point.revenue.value
      ? [{ ...point, strategy, ...confirmed }]
      : []
  })
}

/** The least hash share at which a strategy was confirmed to pay. */
export type Threshold = Pick<Best, 'hashShare' | 'strategy' | 'revenue'>

/** Bisects below the first point of the grid that pays, with the finalists on both sides of it. */
export function thresholdOf(
  study: Study,
  curve: readonly Best[],
  metric: Metric,
): Threshold | undefined {
  const index = curve.findIndex(({ pays }) => pays)
  const first = curve[index]
  // A point is missing if every strategy broke the chain there.
  if (!first && curve.length < hashShareGrid.length) return undefined
  const around = first ? curve.slice(Math.max(0, index - 1), index + 1) : curve.slice(-1)
  const choicesOf = ({ parameters }: Strategy) => Object.keys(parameters).length
  const candidates = distinct(around.flatMap(({ finalists }) => finalists))
  let found: Threshold | undefined = first
  let minSteps = found ? 1 : 0
  for (const strategy of candidates.sort((left, right) => choicesOf(left) - choicesOf(right))) {
    const high = Math.round(stepsPerUnit * (found?.hashShare ?? maxHashShare)) - minSteps
    const lower = leastThatPays(study, strategy, metric, high)
    if (!lower) continue
    found = lower
    // A less simple strategy must be better by a point. A smaller gain also takes the most blocks to confirm.
    minSteps = 4
  }
  return found
}

/** @returns undefined if the strategy does not pay even with `maxStep` steps of hash power */
function leastThatPays(study: Study, strategy: Strategy, metric: Metric, maxStep: number) {
  let least: Threshold | undefined
  const paysAt = (step: number) => {
    const hashShare = step / stepsPerUnit
    const confirmed = step > 0 ? confirm(study, strategy, hashShare, metric) : undefined
    if (confirmed?.pays) least = { hashShare, strategy, revenue: confirmed.revenue }
    return confirmed?.pays
  }
  if (!paysAt(maxStep)) return undefined
  let [low, high] = [maxStep - 20, maxStep]
  for (; paysAt(low); low -= 20) high = low
  for (low = Math.max(0, low); high - low > 1; ) {
    const middle = (low + high) >> 1
    if (paysAt(middle)) high = middle
    else low = middle
  }
  return least
}
