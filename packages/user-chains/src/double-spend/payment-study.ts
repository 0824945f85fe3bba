import { Random } from '@quorate/protocol-api'
import { Budget, budgets } from '../budget.ts'
import { timestampLies } from '../false-timestamps.ts'
import { periodOf, type Settling, settlingOf } from '../pace/settling.ts'
import type { Rules } from '../rules.ts'
import { authorsStrategies, distinct, withChoices } from '../strategy.ts'
import { type ForkChoice, probeForkChoice } from './fork-choice.ts'
import { type History, mineHistory } from './history.ts'
import { type LongRaces, searchLongRaces, withLongRaces } from './long-races.ts'
import {
  attackMaxLie,
  type PaymentsScope,
  searchPaymentAttacks,
  secretBranch,
} from './payment-attacks.ts'
import { runRace } from './race.ts'
import type { ReversalChances } from './reversal-chances.ts'
import { longTimeWarpsFor, timeWarpFor } from './timestamp-patterns.ts'

/**
 * The chances that the best attack which was found undoes a payment, under a chain's own rules. The attacker has mined
 * one block in advance.
 */
export interface PaymentsReport {
  /**
   * The numbers of confirmations that were tried, in ascending order. The block that includes the payment counts as the
   * first confirmation.
   */
  readonly depths: readonly number[]
  /** The number of confirmations at which a block typically becomes final. Null if no block became final. */
  readonly finalDepth: number | null
  /** The honest blocks on which `finalDepth` was measured. */
  readonly historyBlocks: number
  /** A simulated race between the attacker and the honest miners ends when either branch has this many blocks. */
  readonly maxRaceBlocks: number
  /** One entry for each share of the hash power, in ascending order. */
  readonly attackers: readonly ReversalChances[]
  /** Whether the budget has ended a measurement early, which widens its confidence intervals. */
  readonly isCutShort: boolean
  /**
   * Null if work decides the deep forks. Otherwise an attacker may win long after `maxRaceBlocks`, so the chances in
   * `attackers` are only lower bounds: they include these races, and the upper end of each interval is 1.
   */
  readonly longRaces: LongRaces | null
  /**
   * The weakest attacker that undoes a final block within `maxRaceBlocks` in at least half of the races. Null if there
   * is none.
   */
  readonly likelyWinner: Pick<ReversalChances, 'hashShare' | 'strategy'> | null
}

/** What earlier steps have observed about the rules. */
export interface Observed {
  readonly settling: Settling
  readonly forkChoice: ForkChoice
}

const wholeReport: PaymentsScope = {
  hashShares: [0.1, 0.2, 0.3, 0.4, 0.45, 0.51, 0.6, 0.75],
  blocks: 70_000,
  budgetFactor: 1,
  lies: [],
}

const shallowDepths = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 20, 25, 30]
const deepDepths = [50, 100, 200, 300, 500, 1_000, 2_000, 5_000, 10_000]
/** After the greatest depth, a race may go on for the longest of these lengths at which it is not too costly. */
const trialBlocks = [30, 50, 100, 200, 500]
/** The greatest shares of the budget for the history, for a race of a large majority, and for a race that is hopeless. */
const budgetShares = { history: 1 / 10, majorityRace: 1 / 150, hopelessRace: 1 / 1_500 }
/** A run repeats the attack, so it shows even one with this chance. */
const minLikelyChance = 0.5
/** The probe doubles the length of its fork, so a checkpoint may be several times as deep as the reorg that it has seen. */
const checkpointMargin = 4

/**
 * Measures the chances of double spending on a mined chain. Node 0 attacks, and the other nodes share the rest of the
 * hash power equally. The same rules and seed always give the same result.
 * @throws RuleError
 */
export function studyPayments(
  rules: Rules,
  seed: number,
  given: Partial<PaymentsScope> = {},
  observed = observe(rules, seed),
): PaymentsReport {
  const blocks = wholeReport.blocks * (given.budgetFactor ?? 1)
  const scope = { ...wholeReport, blocks, ...given }
  const random = new Random(seed).split('payments')
  const budget = new Budget(scope.budgetFactor * budgets.payments)
  const history = mineHistory(rules, random.split('history'), budget.part(budgetShares.history))
  const historyBlocks = history.blocks.length - 1
  const maxHopelessBlocks =
    (budgetShares.hopelessRace * budget.operations) / (budget.used / historyBlocks)
  const { depths, maxBlocks } = planRaces(history, maxHopelessBlocks, random.split('plan'), budget)
  const found = searchPaymentAttacks({ history, depths, maxBlocks }, scope, random, budget)
  const winner = found.attackers.find(({ final }) => final && final.low >= minLikelyChance)
  const longRaces =
    observed && needsLongRaces(observed.forkChoice, maxBlocks)
      ? studyLongRaces(history, depths, observed.settling, scope, random.split('long races'))
      : null
  return {
    depths,
    finalDepth: history.finalDepth ?? null,
    historyBlocks,
    maxRaceBlocks: maxBlocks,
    attackers: found.attackers.map((one) => (longRaces ? withLongRaces(one, longRaces) : one)),
    isCutShort: found.isCutShort,
    longRaces,
    likelyWinner: winner ? { hashShare: winner.hashShare, strategy: winner.strategy } : null,
  }
}

/** Undefined for the default fork choice, under which the most work wins. */
function observe(rules: Rules, seed: number): Observed | undefined {
  if (!rules.declared.head) return undefined
  const settling = settlingOf(rules, new Budget(budgets.settling))
  return { settling, forkChoice: probeForkChoice(rules, periodOf(settling), seed, 1) }
}

/** If less work wins only in shallow forks, the short races have seen all such wins. */
function needsLongRaces({ lessWork, isUnlimited, isCutShort }: ForkChoice, maxBlocks: number) {
  return isUnlimited || isCutShort || checkpointMargin * (lessWork?.undoneBlocks ?? 0) > maxBlocks
}

function studyLongRaces(
  history: History,
  depths: readonly number[],
  settling: Settling,
  scope: PaymentsScope,
  random: Random,
): LongRaces {
  const { rules } = history
  const lies = [
    timeWarpFor(rules, settling.retargets),
    ...longTimeWarpsFor(rules, settling.retargets),
    ...scope.lies,
    { attackTimestamps: timestampLies.latest },
  ]
  const strategies = distinct([
    ...lies.map((lie) => withChoices(secretBranch, { ...lie, attackMaxLie })),
    ...authorsStrategies(rules),
  ])
  const [least = 0] = scope.hashShares
  const strongestMinority = scope.hashShares.findLast((share) => share < 0.5) ?? least
  const settings = {
    history,
    periodBlocks: periodOf(settling),
    depth: depths.at(-1) as number,
    hashShares: [...new Set([least, strongestMinority])],
    strategies,
  }
  return searchLongRaces(settings, random, new Budget(scope.budgetFactor * budgets.longRaces))
}

/**
 * Chooses the depths and the length of a race, from trial races of a large majority. The depths reach beyond that of
 * `final`, and beyond that of a checkpoint which stops the majority. Costly rules get shorter races.
 */
function planRaces(history: History, maxCatchUpBlocks: number, random: Random, budget: Budget) {
  const { finalDepth = 1 } = history
  let [catchUpBlocks, reach] = [trialBlocks[0] as number, finalDepth + 1]
  for (const blocks of trialBlocks.filter((one) => one <= maxCatchUpBlocks)) {
    const depths = [...shallowDepths, ...deepDepths].filter((depth) => depth <= blocks)
    const settings = { history, hashShare: 0.9, policy: {}, depths, maxBlocks: blocks + 1 }
    const part = new Budget(budgetShares.majorityRace * budget.operations)
    const { undone } = runRace(settings, 'plain', random, part)
    if (part.isSpent) break
    catchUpBlocks = blocks
    reach = Math.max(finalDepth + 1, depths[undone.length] ?? 0)
  }
  const all = [...shallowDepths, ...deepDepths]
  const needed = all.filter(
    (depth, i) => shallowDepths.includes(depth) || (all[i - 1] as number) < reach,
  )
  const depths = [...new Set([...needed, finalDepth])].sort((left, right) => left - right)
  return { depths, maxBlocks: (depths.at(-1) as number) + catchUpBlocks }
}
