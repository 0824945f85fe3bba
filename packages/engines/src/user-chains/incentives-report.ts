import { dishonestBlocks } from '@quorate/core/user-chains/incentives/probe'
import type { Metric } from '@quorate/core/user-chains/incentives/revenue'
import type { Best } from '@quorate/core/user-chains/incentives/search'
import { strategyText } from '@quorate/core/user-chains/incentives/strategy-text'
import type { Calibration } from '@quorate/core/user-chains/incentives/study'
import { notTried } from './not-tried.ts'
import type { PaceReport } from './pace-report.ts'
import type { PaymentsReport } from './payments-report.ts'
import { type Asked, type ShownAttack, shownAttack } from './shown-attack.ts'
import type { Point, ShownThreshold } from './tasks.ts'
import type { ChainViolation, Confirmation } from './violations.ts'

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
  /** How well the difficulty keeps the time between blocks on target if all miners are honest. */
  readonly pace: PaceReport
  /**
   * The chances of double spending. It is null if the time between blocks misses its target even with honest miners,
   * because no attack is tried on such a chain.
   */
  readonly payments: PaymentsReport | null
  /**
   * The least share of the hash power at which cheating was found to pay. For the threshold `share`, cheating pays if
   * it raises the attacker's share of all rewards. For the threshold `income`, cheating pays if it raises the
   * attacker's income per unit of time. Each threshold is an upper bound. A threshold is null if no attack was found to
   * pay.
   */
  readonly thresholds: { readonly share: number | null; readonly income: number | null }
  /**
   * For each entry of `thresholds`, the attack that pays at that share of the hash power. `revenue` is what the
   * attacker earns in a long run of the attack's scenario.
   */
  readonly attacks: {
    readonly [metric in 'share' | 'income']: (ShownAttack & { readonly revenue: number }) | null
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
  readonly notTried: readonly string[]
  readonly blocks: number
  readonly wallSeconds: number
}

/** What the search for ways to cheat has found. */
export interface Cheating {
  readonly calibration: Calibration
  readonly points: readonly Point[]
  readonly thresholds: { readonly [metric in Metric]: ShownThreshold | undefined }
}

interface Found {
  readonly pace: PaceReport
  /** These two are absent if even honest miners lose the pace. */
  readonly cheating?: Cheating
  readonly payments?: PaymentsReport
  readonly confirmations: readonly Confirmation[]
  readonly blocks: number
}

export function reportOf(asked: Asked, found: Found, wallSeconds: number): IncentivesReport {
  const { protocol, gamma, seed } = asked
  const { pace, cheating, payments = null, confirmations, blocks } = found
  const canSplit = payments?.attackers.some(({ split }) => split.value !== null) ?? false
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
    pace,
    payments,
    ...revenuesOf(asked, cheating),
    violation: violations[0] ?? null,
    violations,
    unconfirmed: violationsThatAre(false),
    accepted: cheating ? acceptedOf(cheating.calibration) : [],
    notTried: cheating ? notTried(asked, cheating.calibration, canSplit) : [],
    blocks,
    wallSeconds,
  }
}

function revenuesOf(asked: Asked, cheating: Cheating | undefined) {
  const { share, income } = cheating?.thresholds ?? {}
  const settlingBlocks = cheating?.calibration.settlingBlocks ?? null
  const until = (asked.gamma > 0 ? 2_000 : 5_000) + 2 * (settlingBlocks ?? 0)
  // A selfish miner undoes final blocks, which would end the run.
  const run = { until, properties: ['chain growth'] }
  const attackOf = (threshold: ShownThreshold | undefined) => {
    if (!threshold) return null
    const { strategy, shown } = threshold
    return { ...shownAttack(asked, strategy, shown.hashShare, run), revenue: shown.revenue.value }
  }
  const bestAt = ({ hashShare, best }: Point, metric: Metric) =>
    cheating?.thresholds[metric]?.improved.find((one) => one.hashShare === hashShare) ??
    best[metric]
  return {
    thresholds: { share: share?.hashShare ?? null, income: income?.hashShare ?? null },
    attacks: { share: attackOf(share), income: attackOf(income) },
    settlingBlocks,
    curve: (cheating?.points ?? []).map((point) => ({
      hashShare: point.hashShare,
      honest: point.honestShare,
      share: revenueOf(bestAt(point, 'share')),
      income: revenueOf(bestAt(point, 'income')),
    })),
  }
}

function acceptedOf({ accepted, readsTimestamps }: Calibration): IncentivesReport['accepted'] {
  return accepted.map((kind) => ({
    kind,
    what: dishonestBlocks[kind],
    isHarmless: (kind === 'future' || kind === 'past') && !readsTimestamps,
  }))
}

function revenueOf(best: Best | undefined): BestRevenue | null {
  if (!best) return null
  const { value, margin } = best.revenue
  const explanation = strategyText(best.strategy)
  return { value, low: value - margin, high: value + margin, pays: best.pays, explanation }
}
