import { sqrt } from '@quorate/primitives/exact-math'
import type { Budget } from '@quorate/user-chains/budget'
import type { Measured } from '@quorate/user-chains/measured'
import { isAuthors, type Strategy } from '@quorate/user-chains/strategy'
import type { Metric } from './revenue.ts'
import { negligible, type Study, type Unmeasured } from './study.ts'

/** The hash shares in the table of revenues. */
export const hashShareGrid = [0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45]
export const maxHashShare = 0.49
/** The search begins here, because most chains' thresholds are near. */
export const firstHashShare = 0.3
const coarseShares = [...hashShareGrid, maxHashShare]
/** A threshold is a multiple of a quarter of a point. */
const stepsPerUnit = 400
export const minHashShare = 1 / stepsPerUnit

/** A strategy pays if its gain exceeds this many margins, which is about four standard errors. */
const payingMargins = 2
/** A measurement is given up if the gain would not be significant in the end, even if it were this many margins higher. */
const hopefulMargins = 0.75
/** The largest sample, which has about 650,000 blocks. */
const maxRuns = 27
/** A sample is large enough once its noise raises the threshold by no more than this. */
const enoughPrecision = 0.004
/** A less simple strategy must lower the threshold by this many steps, or it may only have had better seeds. */
const minLeadSteps = 3
/** The search for a share at which the strategy loses begins this many steps below the threshold. */
const minBracketSteps = 4

/** A strategy's revenue, on seeds that had no part in choosing the strategy. */
export interface Measurement {
  readonly hashShare: number
  readonly strategy: Strategy
  readonly revenue: Measured
  readonly gain: Measured
  readonly pays: boolean
  /** Whether a larger budget would have bought a larger sample. */
  readonly isCutShort: boolean
}

/** The least hash share at which a strategy was confirmed to pay. */
export interface Threshold extends Pick<Measurement, 'hashShare' | 'strategy' | 'revenue'> {
  /** The greatest smaller share at which the strategy was confirmed to lose. Null if there is none. */
  readonly losesAt: number | null
  readonly isCutShort: boolean
}

/**
 * Measures a strategy on fresh seeds, since the best of many noisy results is too good. The sample grows until the
 * strategy pays, or cannot be shown to pay.
 * @param budget limits the growth of the sample
 * @param enoughMargin ends its growth too
 */
export function measure(
  study: Study,
  strategy: Strategy,
  hashShare: number,
  metric: Metric,
  budget: Budget,
  enoughMargin = 0,
): Measurement | Unmeasured {
  for (let count = 1; ; ) {
    const sample = study.sample(strategy, hashShare, 'confirm', count)
    if (typeof sample === 'string') return sample
    const gain = study.gain(sample, metric, hashShare)
    if (!gain) return 'over budget'
    const { value, margin } = gain
    const runs = sample.runs.length
    const pays = value > payingMargins * margin + negligible
    const needed = runs * (margin / enoughMargin) * (margin / enoughMargin)
    const wanted = Math.min(maxRuns * study.settings.budgetFactor, needed)
    const affordable = runs + Math.floor((budget.left * runs) / sample.operations)
    const isHopelessWith = (lastRuns: number) =>
      runs >= lastRuns ||
      value + hopefulMargins * margin < payingMargins * margin * sqrt(runs / lastRuns)
    const lastRuns = Math.min(wanted, affordable)
    if (pays || runs < count || isHopelessWith(lastRuns)) {
      const isCutShort = !pays && !isHopelessWith(wanted)
      return { hashShare, strategy, revenue: study.revenue(sample, metric), gain, pays, isCutShort }
    }
    count = Math.min(Math.ceil(1.6 * runs), Math.ceil(lastRuns))
  }
}

const pays = (result: Measurement | Unmeasured): result is Measurement & { pays: true } =>
  typeof result === 'object' && result.pays

/** A strategy that gains this part of its hash share may well pay for the smallest miner too. */
const largeGainShare = 0.5

/** The share of what is left that one measurement may use, while the search is coarse and while it bisects. */
const [coarseBudgetShare, fineBudgetShare] = [1 / 8, 1 / 3]

/** For each strategy that pays at the least share of the grid at which any does: its measurement there. */
export function leastPayingOnGrid(
  study: Study,
  strategies: readonly Strategy[],
  metric: Metric,
  budget: Budget,
): Measurement[] {
  let least: Measurement[] = []
  for (const strategy of strategies) {
    const limit = least[0]?.hashShare ?? maxHashShare
    const shares = coarseShares.filter((share) => share <= limit)
    const at = (share: number) =>
      measure(study, strategy, share, metric, budget.part(coarseBudgetShare))
    // An author's policy may pay only for a small miner, so it is tried with every share.
    const start = isAuthors(strategy) ? 0 : shares.indexOf(Math.min(firstHashShare, limit))
    const found = leastPayingFrom(shares, start, at)
    if (found) least = found.hashShare < limit ? [found] : [...least, found]
  }
  return least
}

/** Goes down from the start while the strategy pays or breaks the chain, or else up until it pays. */
function leastPayingFrom(
  shares: readonly number[],
  start: number,
  at: (share: number) => Measurement | Unmeasured,
): Measurement | undefined {
  let least: Measurement | undefined
  for (const share of shares.slice(0, start + 1).reverse()) {
    const result = at(share)
    if (pays(result)) least = result
    else if (result !== 'breaks the chain') break
    // Costly rules cannot afford every share on the way down.
    const isLarge = pays(result) && result.gain.value > largeGainShare * share
    const lowest = isLarge ? at(shares[0] as number) : result
    if (isLarge && pays(lowest)) return lowest
  }
  for (const share of shares.slice(start + 1)) {
    const result = least ?? at(share)
    if (pays(result)) return result
  }
  return least
}

/** @param strategies the simplest first */
export function thresholdOf(
  study: Study,
  strategies: readonly Strategy[],
  metric: Metric,
  budget: Budget,
): Threshold | undefined {
  let found: Threshold | undefined
  const candidates = leastPayingOnGrid(study, strategies, metric, budget)
  // The strategy that clearly gains most probably has the lowest threshold, which the others then only have to beat.
  const leader = candidates.reduce<Measurement | undefined>(
    (best, one) => (!best || one.gain.value - one.gain.margin > best.gain.value ? one : best),
    undefined,
  )
  for (const paying of new Set([...(leader ? [leader] : []), ...candidates])) {
    const bisection = new Bisection(study, paying, metric, budget)
    if (found && !bisection.paysAt(stepOf(found.hashShare) - minLeadSteps)) continue
    found = bisection.threshold()
  }
  return found
}

const stepOf = (hashShare: number) => Math.round(hashShare * stepsPerUnit)

/** Narrows one strategy's threshold down, between a share of the grid at which it pays and the share below that. */
class Bisection {
  readonly #study: Study
  readonly #metric: Metric
  readonly #budget: Budget
  #paying: Measurement
  /** The greatest step below `#paying` at which the strategy did not pay. */
  #lowStep: number
  #isCutShort = false
  /** Those that did not pay. */
  readonly #failed: Measurement[] = []

  constructor(study: Study, paying: Measurement, metric: Metric, budget: Budget) {
    this.#study = study
    this.#metric = metric
    this.#budget = budget
    this.#paying = paying
    const below = coarseShares.findLast((share) => share < paying.hashShare)
    this.#lowStep = stepOf(below ?? 0)
    // The coarse search has measured this share, so it costs nothing.
    if (below) this.#measureAt(this.#lowStep, budget.part(0))
  }

  paysAt(step: number): boolean {
    if (step <= 0 || step === this.#lowStep || this.#budget.isSpent) return false
    const result = this.#measureAt(step, this.#budget.part(fineBudgetShare))
    if (pays(result)) this.#paying = result
    if (typeof result === 'object' && result.isCutShort) this.#isCutShort = true
    return pays(result)
  }

  #measureAt(step: number, budget: Budget): Measurement | Unmeasured {
    const [study, { strategy }] = [this.#study, this.#paying]
    const precision = enoughPrecision / sqrt(study.settings.budgetFactor)
    const enoughMargin = (this.#slope * precision) / payingMargins
    const result = measure(study, strategy, step / stepsPerUnit, this.#metric, budget, enoughMargin)
    if (typeof result === 'object' && !result.pays) this.#failed.push(result)
    return result
  }

  threshold(): Threshold {
    const highStep = () => stepOf(this.#paying.hashShare)
    if (highStep() <= this.#lowStep) this.#lowStep = 0
    while (highStep() - this.#lowStep > 1 && !this.#budget.isSpent) {
      const middle = (this.#lowStep + highStep()) >> 1
      if (!this.paysAt(middle)) this.#lowStep = middle
    }
    const isNarrowed = highStep() - this.#lowStep <= 1
    for (let steps = minBracketSteps; steps < highStep() - stepOf(this.#losesAt ?? 0); steps *= 2)
      this.#measureAt(highStep() - steps, this.#budget.part(0))
    const { hashShare, strategy, revenue } = this.#paying
    const isCutShort = !isNarrowed || this.#isCutShort
    return { hashShare, strategy, revenue, losesAt: this.#losesAt, isCutShort }
  }

  get #below(): Measurement[] {
    return this.#failed
      .filter(({ hashShare }) => hashShare < this.#paying.hashShare)
      .sort((left, right) => left.hashShare - right.hashShare)
  }

  get #losesAt(): number | null {
    return this.#below.findLast(({ gain }) => gain.value + gain.margin < 0)?.hashShare ?? null
  }

  /** How fast the gain grows with the hash share. The farthest measurement gives the least noisy slope. */
  get #slope(): number {
    const [high, [low]] = [this.#paying, this.#below]
    const slope =
      (high.gain.value - (low?.gain.value ?? 0)) / (high.hashShare - (low?.hashShare ?? 0))
    return Math.max(0, slope)
  }
}
