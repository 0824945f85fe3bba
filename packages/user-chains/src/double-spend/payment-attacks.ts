import type { Random } from '@quorate/protocol-api'
import { PolicyError } from '../attacker.ts'
import type { Budget } from '../budget.ts'
import { type PolicyChoices, policyParameters } from '../built-in-policies.ts'
import { timestampLies } from '../false-timestamps.ts'
import { RuleError } from '../rules.ts'
import {
  authorsStrategies,
  distinct,
  isAuthors,
  keyOf,
  policyOf,
  type Strategy,
  selfishMining,
  withChoices,
} from '../strategy.ts'
import type { RaceSettings } from './race.ts'
import { type ReversalChances, reversalChances } from './reversal-chances.ts'
import type { Chance } from './sampling.ts'

// The family of attacks on a payment: which timestamps the attacker uses, and when it begins to publish its branch.
// Each attack gets a short trial, and those that help are then measured with every share of the hash power.

/** What to study. */
export interface PaymentsScope {
  readonly hashShares: readonly number[]
  /** The blocks of all races with one attack and one share, if the budget allows them. */
  readonly blocks: number
  readonly budgetFactor: number
  /** More false timestamps to try. */
  readonly lies: readonly Partial<PolicyChoices>[]
}

type Settings = Omit<RaceSettings, 'policy' | 'hashShare'>

/** The race itself checks when the branch would win, so this strategy must never end the race. */
export const secretBranch = withChoices(selfishMining, {
  attackConfirmations: policyParameters.attackConfirmations.maximum,
})

/** The attacker claims a time this far from the true one, or the nearest time that is valid. */
export const attackMaxLie = 1_000
/** A trial has this share of a measurement's blocks, and is made with every third hash share. */
const [trialShare, trialStride] = [0.1, 3]
/** A trial has many depths at which to be ahead by chance, so it must beat the best attack so far by this factor. */
const minTrialGain = 1.25
/** With less than this share of its blocks, a measurement has clearly wider intervals. */
const cutShortShare = 0.25
/** The share of the remaining budget for each step. */
const budgetShares = { secretBranch: 0.45, trials: 0.4, liesThatHelp: 0.5, publishingAtOnce: 0.7 }

/** @throws RuleError */
export function searchPaymentAttacks(
  settings: Settings,
  scope: PaymentsScope,
  random: Random,
  budget: Budget,
): { readonly attackers: readonly ReversalChances[]; readonly isCutShort: boolean } {
  const { rules } = settings.history
  const { declared } = rules
  const search = new PaymentSearch(settings, scope, random)
  search.measure([secretBranch], budget.part(budgetShares.secretBranch))
  const finalIndex = settings.depths.indexOf(settings.history.finalDepth ?? 0)
  const isFinalByDepth = search.best.every(
    ({ final, byDepth }) => final && final.value === byDepth[finalIndex]?.value,
  )
  const { latest, earliest, timeWarp } = timestampLies
  const lies: Partial<PolicyChoices>[] = [latest, earliest, timeWarp].map((attackTimestamps) => ({
    attackTimestamps,
    attackMaxLie,
  }))
  const lying = distinct([...lies, ...scope.lies].map((lie) => withChoices(secretBranch, lie)))
  const readsTimestamps = declared.difficulty || declared.valid || declared.head || declared.final
  const helpful = readsTimestamps ? search.helpful(lying, budget.part(budgetShares.trials)) : []
  // The moment of publishing matters only to rules that look at more than the branch's work.
  const mayPublish = search.best.some((one) => !one.followsMostWork) || search.hasReadView
  const own = authorsStrategies(rules)
  search.measure(helpful, budget.part(mayPublish || own.length > 0 ? budgetShares.liesThatHelp : 1))
  const publishing = (attackPublishesAt: number) =>
    [secretBranch, ...helpful.slice(0, 1)].map((one) => withChoices(one, { attackPublishesAt }))
  search.measure(
    [...own, ...(mayPublish ? publishing(1) : [])],
    budget.part(mayPublish ? budgetShares.publishingAtOnce : 1),
  )
  if (mayPublish) {
    const later = laterMomentsOf(settings).flatMap(publishing)
    search.measure(search.helpful(later, budget.part(budgetShares.trials)), budget.part(1))
  }
  const attackers = search.best.map((one) => {
    const byDepth = inOrder(one.byDepth)
    return { ...one, byDepth, final: isFinalByDepth ? (byDepth[finalIndex] as Chance) : one.final }
  })
  return { attackers: withOrderedBounds(attackers), isCutShort: search.isCutShort }
}

/** In confirmations: early, half-way to the final block, when that is due, and at the greatest depth. */
function laterMomentsOf({ history, depths }: Settings): number[] {
  const { finalDepth = 6 } = history
  const moments = new Set([3, Math.ceil(finalDepth / 2), finalDepth, depths.at(-1) as number])
  return [...moments].filter((moment) => moment > 1)
}

/** The weakest attackers have the smallest chances, and the headline is about them. So they get more of the budget. */
const weightOf = (index: number) => Math.max(1, 4 / (index + 1))

class PaymentSearch {
  /** By hash share. */
  readonly best: ReversalChances[] = []
  isCutShort = false
  /** Whether a rule has asked which blocks a node has, or when they arrived. */
  hasReadView = false
  readonly #settings: Settings
  readonly #scope: PaymentsScope
  readonly #random: Random

  constructor(settings: Settings, scope: PaymentsScope, random: Random) {
    this.#settings = settings
    this.#scope = scope
    this.#random = random
  }

  /** Measures the strategies with every hash share, and keeps the best chances. */
  measure(strategies: readonly Strategy[], budget: Budget): void {
    const { hashShares, blocks } = this.#scope
    for (const [i, strategy] of strategies.entries()) {
      const part = budget.part(1 / (strategies.length - i))
      // The strongest attackers often need less than their part, so they come first.
      for (const [j, hashShare] of [...hashShares.entries()].reverse()) {
        const share =
          weightOf(j) / hashShares.slice(0, j + 1).reduce((sum, _, k) => sum + weightOf(k), 0)
        const chances = this.#chancesOf(strategy, hashShare, blocks, part.part(share))
        const before = this.best[j]
        if (chances) this.best[j] = before ? greaterOf(before, chances) : chances
      }
    }
  }

  /** The strategies that beat the best so far in a short trial, beginning with the one that did so most often. */
  helpful(strategies: readonly Strategy[], budget: Budget): Strategy[] {
    const baselines = this.best.filter((_, i) => i % trialStride === 0)
    const blocks = trialShare * this.#scope.blocks
    const wins = strategies.map((strategy, i) => {
      const part = budget.part(1 / (strategies.length - i))
      const counts = baselines.map((best, j) => {
        const trialBudget = part.part(1 / (baselines.length - j))
        const chances = this.#chancesOf(strategy, best.hashShare, blocks, trialBudget)
        return chances ? countAhead(chances, best, minTrialGain) : 0
      })
      return { strategy, count: counts.reduce((sum, count) => sum + count, 0) }
    })
    return wins
      .filter(({ count }) => count > 0)
      .sort((left, right) => right.count - left.count)
      .map(({ strategy }) => strategy)
  }

  #chancesOf(strategy: Strategy, hashShare: number, blocks: number, budget: Budget) {
    const whole = policyOf(this.#settings.history.rules, strategy)
    const { act: _, ...lies } = whole
    // A race is faster if it need not ask a policy that always waits.
    const policy = isAuthors(strategy) || strategy.parameters.attackPublishesAt ? whole : lies
    const random = this.#random.split(`${keyOf(strategy)} ${hashShare} ${blocks}`)
    try {
      const settings = { ...this.#settings, hashShare, policy }
      const { chances, hasReadView, minedBlocks } = reversalChances(
        settings,
        strategy,
        blocks,
        random,
        budget,
      )
      this.hasReadView ||= hasReadView
      this.isCutShort ||= blocks === this.#scope.blocks && minedBlocks < cutShortShare * blocks
      return chances
    } catch (error) {
      // A lie that makes a rule fail undoes no payment. The search for cheating reports such a failure.
      const isLie = strategy !== secretBranch && !(error instanceof PolicyError)
      if (error instanceof RuleError && isLie) return undefined
      throw error
    }
  }
}

/** At how many depths one attack is clearly better than another. */
function countAhead(one: ReversalChances, other: ReversalChances, factor = 1): number {
  const chancesOf = ({ byDepth, final }: ReversalChances) => (final ? [...byDepth, final] : byDepth)
  const others = chancesOf(other)
  return chancesOf(one).filter(({ low }, i) => low > factor * (others[i] as Chance).high).length
}

/** The attacker knows how many confirmations the payee waits for, so it uses the best attack for each depth. */
function greaterOf(before: ReversalChances, added: ReversalChances): ReversalChances {
  const greater = (one: Chance, other: Chance) => {
    if (other.value === null) return one.value === null && other.high > one.high ? other : one
    // The greater of two noisy estimates of one chance would be too high.
    return one.value === null || other.value > one.high || other.low > one.value ? other : one
  }
  const judged = ({ final, byDepth }: ReversalChances) => final ?? (byDepth.at(-1) as Chance)
  const isBetter = judged(added).low > minTrialGain * (judged(before).value ?? 0)
  return {
    hashShare: before.hashShare,
    byDepth: before.byDepth.map((one, i) => greater(one, added.byDepth[i] as Chance)),
    final: before.final && greater(before.final, added.final as Chance),
    split: greater(before.split, added.split),
    strategy: isBetter ? added.strategy : before.strategy,
    falseTimestamps:
      (countAhead(added, before) > 0 ? added.falseTimestamps : null) ?? before.falseTimestamps,
    followsMostWork: before.followsMostWork && added.followsMostWork,
    races: before.races + added.races,
  }
}

/** An attack that undoes a deep payment also undoes a shallower one, even if another attack was chosen there. */
function inOrder(chances: readonly Chance[]): Chance[] {
  const byDepth: Chance[] = []
  for (const chance of chances.toReversed()) {
    const [deeper = chance] = byDepth
    byDepth.unshift(
      deeper.low > chance.low && (deeper.value ?? 0) >= (chance.value ?? 0) ? deeper : chance,
    )
  }
  return byDepth
}

/** An attacker can leave some of its hash power unused. So what bounds the chance of a stronger one bounds its own too. */
function withOrderedBounds(attackers: readonly ReversalChances[]): ReversalChances[] {
  const bounded = (one: Chance, stronger: Chance) =>
    stronger.high < one.high && stronger.high >= (one.value ?? 0)
      ? { ...one, high: stronger.high }
      : one
  const ordered: ReversalChances[] = []
  for (const one of attackers.toReversed()) {
    const stronger = ordered[0] ?? one
    ordered.unshift({
      ...one,
      byDepth: one.byDepth.map((chance, i) => bounded(chance, stronger.byDepth[i] as Chance)),
      final: one.final && bounded(one.final, stronger.final as Chance),
    })
  }
  return ordered
}
