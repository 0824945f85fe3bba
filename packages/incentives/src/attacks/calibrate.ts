import { Budget, budgets } from '@quorate/user-chains/budget'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { timestampLies } from '@quorate/user-chains/false-timestamps'
import type { Settling } from '@quorate/user-chains/pace/settling'
import { RuleError } from '@quorate/user-chains/rules'
import {
  honestMining,
  type Strategy,
  selfishMining,
  withChoices,
} from '@quorate/user-chains/strategy'
import { type Calibration, plainCalibration } from './calibration.ts'
import type { Batch } from './lottery.ts'
import { probeRules } from './probe.ts'
import { negligible, rateHashShare, type Sample, Study, type StudySettings } from './study.ts'

/** The hash shares of the honest miner that is measured. */
const [largeShare, smallShare] = [rateHashShare, 0.05]
/** This relative error of the honest rate moves a threshold of income by less than a tenth of a point. */
const enoughRateMargin = 0.002
const maxRuns = 16
/** An unfair rule is one under which an honest miner's share is off by more than this many margins. */
const unfairMargins = 2
const fingerprintShape = { warmUpBlocks: 0, blocks: 500, batches: 1 }

/**
 * Measures honest mining, and finds out what the rules react to.
 * @returns undefined if the budget is too small for that
 * @throws RuleError if the chain cannot be measured even when all miners are honest
 */
export function calibrate(
  chain: ChainDeclaration,
  settings: StudySettings,
  settling: Settling,
): Calibration | undefined {
  const plain = { ...plainCalibration(settings.parameters.intervalMs as number), ...settling }
  // The runs must be as long as those of the search, which derives their length from its own budget.
  const studyWith = (calibration: Calibration) =>
    new Study(chain, settings, calibration, new Budget(settings.budgetFactor * budgets.cheating))
  const budget = new Budget(settings.budgetFactor * budgets.calibration)
  const first = studyWith(plain)
  const small = first.sample(honestMining, smallShare, 'rate')
  if (typeof small === 'string') return undefined
  const [batches = []] = small.runs
  const { allRewards } = batches[0] as Batch
  const rewardsVary = batches.some((one) => Math.abs(one.allRewards / allRewards - 1) > negligible)
  const study = studyWith({ ...plain, rewardsVary })
  const large = honestSample(study, budget)
  if (!large) return undefined
  const reactsToLies = reactsToTimestamps(study)
  const honestRate = study.rewardsPerMs(large, 'allRewards')
  if (!(honestRate.value > 0))
    throw new RuleError('the rule reward pays nothing, so there is nothing to gain')
  const isFairTo = (hashShare: number, sample: Sample) => {
    const { value, margin } = study.revenue(sample, 'share')
    return Math.abs(value - hashShare) <= unfairMargins * margin + negligible
  }
  const { rules } = study
  const isRetargeted = settling.settlingBlocks !== 0 || settling.startUpBlocks > 0
  return {
    ...probeRules(rules),
    ...settling,
    honestRate,
    isFair: !rules.hasReadMaker && isFairTo(largeShare, large) && isFairTo(smallShare, small),
    rewardsVary,
    // A retarget reads only a few timestamps, and in a short run none of those may be the attacker's.
    readsTimestamps: reactsToLies || isRetargeted || rules.hasReadTimestamp,
    readsMaker: rules.hasReadMaker,
  }
}

/** Grows until the rate of the rewards is precise enough, and a miner's share of them is exact. */
function honestSample(study: Study, budget: Budget): Sample | undefined {
  for (let runs = 2; ; runs += 1) {
    const sample = study.sample(honestMining, largeShare, 'rate', runs)
    if (typeof sample === 'string') return undefined
    const { value, margin } = study.rewardsPerMs(sample, 'allRewards')
    const isPrecise =
      margin <= enoughRateMargin * value && study.revenue(sample, 'share').margin <= negligible
    if (isPrecise || !(value > 0) || runs >= maxRuns || budget.isSpent) return sample
  }
}

/** @throws RuleError if the rules are not pure */
function reactsToTimestamps(study: Study): boolean {
  const truthful = fingerprintOf(study, selfishMining)
  if (fingerprintOf(study, selfishMining) !== truthful)
    throw new RuleError(
      'two runs with one seed differ, so a rule uses Math.random, Date or a variable that changes',
    )
  return [timestampLies.earliest, timestampLies.latest].some(
    (attackTimestamps) =>
      fingerprintOf(study, withChoices(selfishMining, { attackTimestamps })) !== truthful,
  )
}

/** The outcome of a short run. If two strategies have the same, the rules ignore their difference. */
export function fingerprintOf(study: Study, strategy: Strategy): string {
  const { budget } = study
  return JSON.stringify(study.mine(strategy, largeShare, fingerprintShape, 'fingerprint', budget))
}
