import type { LessWorkWin } from '@quorate/user-chains/double-spend/fork-choice'
import { paceProperty } from '@quorate/user-chains/pace/pace-limit'
import { maxKeptFactor } from '@quorate/user-chains/pace/steady-pace'
import { isAuthors, withChoices } from '@quorate/user-chains/strategy'
import { strategyText } from '@quorate/user-chains/strategy-text'
import type { Calibration } from '../attacks/calibration.ts'
import type { PaceHorizon } from '../attacks/pace-attacks.ts'
import { dishonestBlocks } from '../attacks/probe.ts'
import type { Metric } from '../attacks/revenue.ts'
import type { Measurement } from '../attacks/thresholds.ts'
import type { Found } from './found.ts'
import { notTried } from './not-tried.ts'
import type { PaceReport } from './pace-report.ts'
import { isUndecided, type PaymentsReport } from './payments-report.ts'
import { type Asked, type ShownAttack, shownAttack } from './shown-attack.ts'
import type { ChainViolation, Question } from './violations.ts'

/** The revenue of the best strategy that was found, with its 95% confidence interval. */
export interface BestRevenue {
  readonly value: number
  readonly low: number
  readonly high: number
  /** Whether it is significantly above the revenue of honest mining. */
  readonly pays: boolean
  readonly explanation: string
}

/** What `quorate incentives --json` prints. All shares are fractions. */
export interface IncentivesReport {
  readonly schema: 'quorate.incentives/1'
  readonly protocol: string
  readonly gamma: number
  readonly seed: number
  /**
   * The value of the option `policy`, which limits the search to one way to cheat. Null if the option was not given.
   */
  readonly policy: string | null
  /** The value of the option `budgetFactor`. */
  readonly budgetFactor: number
  /** A reorg in which the chain's rule `head` preferred a branch with less work. Null if no such reorg was seen. */
  readonly lessWork: LessWorkWin | null
  /** How well the difficulty keeps the time between blocks on target if all miners are honest. */
  readonly pace: PaceReport
  /** The attacks that tried to change the time between blocks. Null if honest mining could not be measured. */
  readonly paceAttacks: {
    /** The number of strategies that were tried. It is 0 if the chain has no policies, and no rule that reads a timestamp. */
    readonly tried: number
    /**
     * The attack that sped the chain up most without breaking it, if its blocks came over 1.5 times too fast. `speed`
     * is that factor.
     */
    readonly fastest: (ShownAttack & { readonly speed: number }) | null
    /**
     * How many periods of the difficulty rule the attacks have covered. Null if an attack made the chain too fast, if
     * the rule has no period, or if the option `policy` was given.
     */
    readonly horizon: PaceHorizon | null
  } | null
  /**
   * The chances of double spending. It is null if the time between blocks misses its target even with honest miners,
   * because no attack is tried on such a chain.
   */
  readonly payments: PaymentsReport | null
  /** The best attack on a final block, with the least hash power at which it is likely to win. Null if there is none. */
  readonly doubleSpend: ShownAttack | null
  /**
   * The least share of the hash power at which cheating was found to pay. For the threshold `share`, cheating pays if
   * it raises the attacker's share of all rewards. For the threshold `income`, cheating pays if it raises the
   * attacker's income per unit of time. Each threshold is an upper bound. A threshold is null if no attack was found to
   * pay.
   */
  readonly thresholds: { readonly share: number | null; readonly income: number | null }
  /**
   * For each entry of `thresholds`, the attack that pays at that share of the hash power. `revenue` is what the
   * attacker earns in a long run of the attack's scenario. `losesAt` is the greatest smaller share at which the attack
   * was shown to lose, if there is one. So the attack's true threshold lies between `losesAt` and the threshold.
   */
  readonly attacks: {
    readonly [metric in 'share' | 'income']:
      | (ShownAttack & { readonly revenue: number; readonly losesAt: number | null })
      | null
  }
  /**
   * The number of blocks that the difficulty takes to settle. It is 0 if the difficulty never reacts to the time
   * between blocks. It is null if the difficulty does not settle. The attacker's income is measured only if this field
   * is not null.
   */
  readonly settlingBlocks: number | null
  /**
   * The attacker's best revenue at each share of the hash power. `income` is a fraction of what all miners together
   * would earn if they were all honest.
   */
  readonly curve: readonly {
    readonly hashShare: number
    readonly honest: number
    readonly share: BestRevenue | null
    readonly income: BestRevenue | null
  }[]
  /** The first of `violations`. */
  readonly violation: ChainViolation | null
  /**
   * Each kind of failure that the search found and a simulated run confirmed. The failures that need the least hash
   * power come first.
   */
  readonly violations: readonly ChainViolation[]
  /** Failures that the search found, but that no simulated run reproduced. They make the report inconclusive. */
  readonly unconfirmed: readonly ChainViolation[]
  /** The kinds of block that the chain's rule `valid` accepts, although no honest node would make them. */
  readonly accepted: readonly {
    readonly kind: 'future' | 'past' | 'ancestor' | 'repeated' | 'cited'
    readonly what: string
    /** True for a false timestamp, if false timestamps did not change the outcome of a run. */
    readonly isHarmless: boolean
  }[]
  /** The questions whose answers would be more precise, or cover more attacks, with a larger `budgetFactor`. */
  readonly cutShort: readonly ('pace' | 'cheating' | 'payments')[]
  /** The questions for which the budget was too small to give an answer. They make the report inconclusive. */
  readonly unanswered: readonly ('pace' | 'cheating' | 'payments')[]
  readonly notTried: readonly string[]
  readonly blocks: number
  readonly wallSeconds: number
}

export function reportOf(asked: Asked, found: Found, wallSeconds: number): IncentivesReport {
  const { protocol, gamma, seed, budgetFactor } = asked
  const { pace, calibration, paceAttacks, cheating, payments = null, confirmations } = found
  const violationsThatAre = (confirmed: boolean) =>
    confirmations
      .filter(({ isConfirmed }) => isConfirmed === confirmed)
      .map(({ violation }) => violation)
      .sort((left, right) => left.hashShare - right.hashShare)
  const violations = violationsThatAre(true)
  return {
    schema: 'quorate.incentives/1',
    protocol,
    gamma,
    seed,
    policy: asked.policy ?? null,
    budgetFactor,
    lessWork: found.forkChoice?.lessWork ?? null,
    pace,
    paceAttacks: paceAttacksOf(asked, found),
    payments,
    doubleSpend: payments && doubleSpendOf(asked, payments),
    ...revenuesOf(asked, found),
    violation: violations[0] ?? null,
    violations,
    unconfirmed: violationsThatAre(false),
    accepted: calibration ? acceptedOf(calibration, found) : [],
    ...limitsOf(found),
    notTried: calibration ? notTried(asked, calibration, found) : [],
    blocks: (paceAttacks?.blocks ?? 0) + (cheating?.blocks ?? 0),
    wallSeconds,
  }
}

function limitsOf({ pace, calibration, paceAttacks, cheating, payments }: Found) {
  const thresholds = Object.values(cheating?.thresholds ?? {}).filter((one) => one !== undefined)
  const isUncalibrated = !calibration && !pace.steady.lost
  const hasGaps = (cheating?.overBudget.length ?? 0) > 0
  const where = (flags: { [question in Question]?: boolean | undefined }) =>
    (Object.keys(flags) as Question[]).filter((question) => flags[question])
  return {
    cutShort: where({
      pace: pace.unfinished.length > 0 || paceAttacks?.isCutShort,
      cheating: hasGaps || cheating?.isSearchCutShort || thresholds.some((one) => one.isCutShort),
      payments: payments?.isCutShort || payments?.longRaces?.isCutShort,
    }),
    unanswered: where({
      pace: isUncalibrated || (paceAttacks?.isUnanswered && paceAttacks.violations.length === 0),
      cheating: isUncalibrated || (hasGaps && thresholds.length === 0),
      payments: payments && isUndecided(payments),
    }),
  }
}

function paceAttacksOf(asked: Asked, { paceAttacks }: Found): IncentivesReport['paceAttacks'] {
  if (!paceAttacks) return null
  const { tried, fastest, horizon } = paceAttacks
  if (!fastest || fastest.speed <= maxKeptFactor) return { tried, fastest: null, horizon }
  const { strategy, hashShare, speed, blocks } = fastest
  const run = { until: blocks, properties: [paceProperty] }
  return { tried, fastest: { ...shownAttack(asked, strategy, hashShare, run), speed }, horizon }
}

const minShownBlocks = 2_000

function doubleSpendOf(asked: Asked, payments: PaymentsReport): ShownAttack | null {
  const { finalDepth, maxRaceBlocks, likelyWinner } = payments
  if (!likelyWinner || finalDepth === null) return null
  const { strategy, hashShare } = likelyWinner
  const due = isAuthors(strategy)
    ? strategy
    : withChoices(strategy, { attackConfirmations: finalDepth })
  const run = {
    until: Math.max(minShownBlocks, 4 * maxRaceBlocks),
    properties: ['the head extends the finalised block'],
  }
  return shownAttack({ ...asked, gamma: 0 }, due, hashShare, run)
}

function revenuesOf(asked: Asked, { calibration, cheating }: Found) {
  const { share, income } = cheating?.thresholds ?? {}
  const settlingBlocks = calibration?.settlingBlocks ?? null
  const until = (asked.gamma > 0 ? 2_000 : 5_000) + 2 * (settlingBlocks ?? 0)
  // A selfish miner undoes final blocks, which would end the run.
  const run = { until, properties: ['chain growth'] }
  const attackOf = (metric: Metric) => {
    const threshold = cheating?.thresholds[metric]
    if (!threshold) return null
    const { strategy, losesAt } = threshold
    const shown = cheating.shown[metric] ?? threshold
    const attack = shownAttack(asked, strategy, shown.hashShare, run)
    return { ...attack, revenue: shown.revenue.value, losesAt }
  }
  return {
    thresholds: { share: share?.hashShare ?? null, income: income?.hashShare ?? null },
    attacks: { share: attackOf('share'), income: attackOf('income') },
    settlingBlocks,
    curve: (cheating?.points ?? []).map(({ hashShare, honestShare, best }) => ({
      hashShare,
      honest: honestShare,
      share: revenueOf(best.share),
      income: revenueOf(best.income),
    })),
  }
}

function acceptedOf(
  { accepted, readsTimestamps }: Calibration,
  { paceAttacks }: Found,
): IncentivesReport['accepted'] {
  const mayHarm =
    readsTimestamps || Boolean(paceAttacks?.violations.length || paceAttacks?.lies.alone.length)
  return accepted.map((kind) => ({
    kind,
    what: dishonestBlocks[kind],
    isHarmless: (kind === 'future' || kind === 'past') && !mayHarm,
  }))
}

function revenueOf(best: Measurement | undefined): BestRevenue | null {
  if (!best) return null
  const { value, margin } = best.revenue
  const explanation = strategyText(best.strategy)
  return { value, low: value - margin, high: value + margin, pays: best.pays, explanation }
}
