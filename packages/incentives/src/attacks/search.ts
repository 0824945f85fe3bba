import type { Budget } from '@quorate/user-chains/budget'
import { type PolicyChoices, policyParameters } from '@quorate/user-chains/built-in-policies'
import { uncleChoices } from '@quorate/user-chains/chosen-uncles'
import { timestampLies } from '@quorate/user-chains/false-timestamps'
import { difference, type Measured } from '@quorate/user-chains/measured'
import {
  distinct,
  honestMining,
  keyOf,
  type Strategy,
  selfishMining,
  withChoices,
} from '@quorate/user-chains/strategy'
import { fingerprintOf } from './calibrate.ts'
import type { Metric } from './revenue.ts'
import { negligible, type Study } from './study.ts'

/** One decision of the attacker. */
interface Choice {
  readonly options: readonly Partial<PolicyChoices>[]
  /** By how many margins an option must be better than the best so far. */
  readonly margins: number
}

/** A lie must clearly help, or the report would blame a sound rule. */
const clearLeadMargins = 1
/** The kinds of stubbornness differ little, and a wrong choice among them blames no rule. */
const slightLeadMargins = 0.25
/** A comparison gets a second run if its lead is within this many margins, and a wrong choice could cost a point. */
const openLeadMargins = 1.5
const onePoint = 0.01
const maxPasses = 3
/** With less hash power, the simpler strategies come within noise of the optimum. */
const minOptimalShare = 0.4
/** Longer than any run. */
const farBackIntervals = 1_000_000

const stubbornness: readonly Choice[] = [
  [0, 1, 2].map((attackTrail) => ({ attackTrail })),
  [0, 1, 3].map((attackEqualFork) => ({ attackEqualFork })),
  [0, 1].map((attackLeadStubborn) => ({ attackLeadStubborn })),
].map((options) => ({ options, margins: slightLeadMargins }))

/** A second start, since the kinds of stubbornness may help only together. */
const allStubborn = withChoices(selfishMining, {
  attackEqualFork: 1,
  attackLeadStubborn: 1,
  attackTrail: 1,
})

/** The lies that the rules react to, with those that `valid` has failed to reject. */
function liesOf(study: Study, patterns: readonly Partial<PolicyChoices>[]): Choice[] {
  const { accepted, maxAheadIntervals, readsTimestamps } = study.calibration
  const { earliest, latest } = timestampLies
  const { attackMaxLie, attackPattern, attackStep, attackRepeat } = policyParameters
  const truthful = {
    attackTimestamps: 0,
    attackMaxLie: attackMaxLie.initial,
    attackPattern: attackPattern.initial,
    attackStep: attackStep.initial,
    attackRepeat: attackRepeat.initial,
    attackPeriod: 0,
    attackPhase: 0,
  }
  const timestamps: Partial<PolicyChoices>[] = [0, earliest, latest].map((attackTimestamps) => ({
    attackTimestamps,
  }))
  if (maxAheadIntervals > attackMaxLie.initial)
    timestamps.push({ attackTimestamps: latest, attackMaxLie: maxAheadIntervals })
  if (accepted.includes('past'))
    timestamps.push({ attackTimestamps: earliest, attackMaxLie: farBackIntervals })
  const uncles: number[] = [0, uncleChoices.onlyOwn, uncleChoices.none]
  if (accepted.some((kind) => kind !== 'future' && kind !== 'past'))
    uncles.push(uncleChoices.anyOwn)
  const choices: Choice['options'][] = []
  if (readsTimestamps)
    choices.push([...timestamps, ...patterns].map((one) => ({ ...truthful, ...one })))
  if (study.rules.declared.uncles) choices.push(uncles.map((attackUncles) => ({ attackUncles })))
  return choices.map((options) => ({ options, margins: clearLeadMargins }))
}

/** Searches the built-in strategies at one hash share. All run on the same seeds, and each run serves both metrics. */
export class StrategySearch {
  /** Whether the budget has kept a strategy from being tried. */
  isCutShort = false
  readonly #study: Study
  readonly #hashShare: number
  readonly #budget: Budget
  readonly #lies: readonly Choice[]
  readonly #tried = new Set<string>()
  /** A lie that breaks the chain with this hash power may pay with less. */
  readonly #breaking: Strategy[] = []

  /** @param patterns the patterns of timestamps that the attacks on the pace have found to be promising */
  constructor(
    study: Study,
    hashShare: number,
    budget: Budget,
    patterns: readonly Partial<PolicyChoices>[] = [],
  ) {
    this.#study = study
    this.#hashShare = hashShare
    this.#budget = budget
    this.#lies = liesOf(study, patterns)
  }

  /**
   * The best strategy of each kind. Gains that are safe but small would lose to noise beside those of selfish mining,
   * so each kind has its own search. The kinds that matter most come first, in case the budget ends.
   * @param isThorough whether to try each kind of stubbornness by itself, which moves a threshold only a little
   */
  finalists(metrics: readonly Metric[], isThorough = true): Strategy[] {
    const climb = (starts: readonly Strategy[], choices: readonly Choice[]) =>
      distinct(metrics.flatMap((metric) => starts.map((one) => this.#climb(one, choices, metric))))
    const lies = this.#lies
    // Without withholding, a lie may pay for the smallest miner.
    const open = climb([honestMining], lies)
    const replacing = this.#replacing(metrics)
    // The best lie for selfish mining may spoil stubborn mining, so the two have separate starts.
    const isStubbornGood = metrics.some(
      (metric) => !this.#beats(selfishMining, allStubborn, metric, clearLeadMargins),
    )
    const selfish = climb(isStubbornGood ? [selfishMining, allStubborn] : [selfishMining], lies)
    const others = [
      ...open,
      ...replacing,
      ...climb([...this.#cautious(), ...this.#optimal()], lies),
    ]
    const stubborn = isThorough ? climb(selfish, [...stubbornness, ...lies]) : []
    // A stubborn strategy may look best in its samples, and break the chain only in the longer runs that confirm it.
    return distinct([...selfish, ...stubborn, ...others, ...this.#breaking]).filter(
      (one) => keyOf(one) !== keyOf(honestMining),
    )
  }

  /** The best way to replace honest blocks by their siblings, if the rules ever let a sibling win. */
  #replacing(metrics: readonly Metric[]): Strategy[] {
    const study = this.#study
    const lies = study.calibration.readsTimestamps
      ? [timestampLies.earliest, timestampLies.latest]
      : []
    const working = [0, ...lies].flatMap((attackTimestamps) => {
      const plain = withChoices(honestMining, { attackTimestamps })
      const replacing = withChoices(plain, { attackReplaces: 1 })
      return fingerprintOf(study, replacing) === fingerprintOf(study, plain) ? [] : [replacing]
    })
    return metrics.map((metric) =>
      working.reduce(
        (best, one) => (this.#beats(one, best, metric, clearLeadMargins) ? one : best),
        honestMining,
      ),
    )
  }

  /** Withholding only the blocks that are likely to win a tie, if the rules make any block so. */
  #cautious(): Strategy[] {
    const study = this.#study
    const known = [honestMining, selfishMining].map((one) => fingerprintOf(study, one))
    return [0.8, 0.95]
      .map((attackTieOdds) => withChoices(selfishMining, { attackTieOdds }))
      .filter((one) => !known.includes(fingerprintOf(study, one)))
  }

  #optimal(): Strategy[] {
    if (this.#hashShare < minOptimalShare) return []
    return [withChoices(selfishMining, { attackOptimalFor: this.#hashShare })]
  }

  /** Changes one choice at a time, for as long as that helps. */
  #climb(start: Strategy, choices: readonly Choice[], metric: Metric): Strategy {
    let best = start
    for (
      let pass = 0, before: Strategy | undefined;
      pass < maxPasses && best !== before;
      pass += 1
    ) {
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
    for (let runs = 1; ; runs += 1) {
      const [otherGain, gain] = [this.#gain(other, metric, runs), this.#gain(one, metric, runs)]
      if (!gain || !otherGain) return gain !== undefined
      const { value, margin } = difference(gain, otherGain)
      const isOpen = Math.abs(value) < openLeadMargins * margin && margin > onePoint
      // A second run is worth less than a first run of another strategy.
      const isAmple = this.#budget.used < this.#budget.left / 4
      if (!isOpen || runs > 1 || !isAmple) return value > margins * margin + negligible
    }
  }

  /** @returns undefined if the strategy breaks the chain, or the budget has ended */
  #gain(strategy: Strategy, metric: Metric, runs: number): Measured | undefined {
    const key = keyOf(strategy)
    if (key === keyOf(honestMining)) return { value: 0, margin: 0 }
    if (this.#budget.isSpent && !this.#tried.has(key)) {
      this.isCutShort = true
      return undefined
    }
    this.#tried.add(key)
    const sample = this.#study.sample(strategy, this.#hashShare, 'search', runs)
    if (typeof sample === 'object') return this.#study.gain(sample, metric, this.#hashShare)
    if (sample === 'over budget') this.isCutShort = true
    else if (strategy.parameters.attackWithholds === 0) this.#breaking.push(strategy)
    return undefined
  }
}
