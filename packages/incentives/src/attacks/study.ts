import { type ParameterValues, Random } from '@quorate/protocol-api'
import { Budget } from '@quorate/user-chains/budget'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { difference, type Measured, ratio } from '@quorate/user-chains/measured'
import { RuleError, RuleMistake, Rules } from '@quorate/user-chains/rules'
import { honestMining, keyOf, policyOf, type Strategy } from '@quorate/user-chains/strategy'
import { BrokenChain, type Failure } from './broken-chain.ts'
import type { Calibration } from './calibration.ts'
import { type Batch, blocksOf, type LotterySettings, mineBatches } from './lottery.ts'
import { independentBatches, type Metric, ratioOfSums } from './revenue.ts'

export interface StudySettings {
  readonly parameters: ParameterValues
  readonly gamma: number
  readonly seed: number
  /** Multiplies the budgets, and the size of the largest sample. */
  readonly budgetFactor: number
}

/** An attack under which the honest miners' chain fails. */
export interface AttackViolation {
  readonly failure: Failure
  readonly message: string
  /** The height at which the chain broke. */
  readonly height: number
  readonly hashShare: number
  readonly strategy: Strategy
}

/** Independent runs of one strategy with one hash share. */
export interface Sample {
  readonly runs: readonly (readonly Batch[])[]
  readonly purpose: Purpose
  /** What all of them have cost. */
  readonly operations: number
}

/** The reasons why a strategy may have no revenue. */
export type Unmeasured = 'breaks the chain' | 'over budget'

/** The attacker, and at least one honest miner. */
export const nodesOf = ({ defaultNodes = 4 }: ChainDeclaration) => Math.max(2, defaultNodes)

export function rulesOf(chain: ChainDeclaration, { parameters, gamma }: StudySettings): Rules {
  return new Rules(chain, nodesOf(chain), { ...parameters, attackGamma: gamma })
}

/** Below this, a difference may be an error of rounding. */
export const negligible = 1e-6

const batchesPerRun = 16
/** The blocks of one run, by its purpose. Short runs keep garbage collection cheap. */
const runBlocks = { search: 12_000, confirm: 24_000, honest: 24_000, rate: 24_000 }
export type Purpose = keyof typeof runBlocks
/** A run of a slowly settling chain measures at least this many times the blocks of its warm-up. */
const minWarmUpsPerRun = 4
/** Even at a constant difficulty, the first blocks are special: no race is under way. */
const minWarmUpBlocks = 100
/** To compare strategies, a run need not wait until a slow difficulty has settled. The budget then allows more of them. */
const maxSearchSettlingBlocks = 1_000
/** A run is shortened to this share of the budget, and given up at the greater share. */
const [runBudgetShare, maxRunBudgetShare] = [1 / 64, 1 / 6]
/** The hash share of node 0 while the rate of all honest rewards is measured. */
export const rateHashShare = 0.3
/** The calibration has already measured that rate on a few runs. */
const minRateRuns = 4
/** A loss so rare that a sample has not seen it can still cost about this many blocks (the rule of three). */
const unseenLossBlocks = 3

/** Runs strategies on one chain, within a budget. */
export class Study {
  readonly rules: Rules
  readonly settings: StudySettings
  readonly calibration: Calibration
  readonly budget: Budget
  readonly warmUpBlocks: number
  /** The blocks of all its runs. */
  blocks = 0
  readonly violations: AttackViolation[] = []
  /** The strategies that the budget has left without a measurement which was asked for. */
  readonly overBudget: Strategy[] = []
  readonly #samples = new Map<string, Sample | Unmeasured>()

  constructor(
    chain: ChainDeclaration,
    settings: StudySettings,
    calibration: Calibration,
    budget = new Budget(),
  ) {
    this.rules = rulesOf(chain, settings)
    this.settings = settings
    this.calibration = calibration
    this.budget = budget
    const { startUpBlocks, settlingBlocks } = calibration
    this.warmUpBlocks = startUpBlocks + (settlingBlocks ?? 0) + minWarmUpBlocks
  }

  /**
   * At least `count` runs, unless the budget ends first. Earlier runs are used again.
   * @param purpose names the seeds, which are the same for all strategies
   */
  sample(strategy: Strategy, hashShare: number, purpose: Purpose, count = 1): Sample | Unmeasured {
    const key = `${keyOf(strategy)} ${hashShare} ${purpose}`
    let sample = this.#samples.get(key) ?? { runs: [], purpose, operations: 0 }
    while (typeof sample === 'object' && sample.runs.length < count) {
      const { budget, calibration } = this
      const maxWarmUp =
        purpose === 'search'
          ? calibration.startUpBlocks + maxSearchSettlingBlocks
          : this.warmUpBlocks
      const warmUpBlocks = Math.min(this.warmUpBlocks, maxWarmUp)
      const part = new Budget(Math.min(budget.left, maxRunBudgetShare * budget.operations))
      const shape = {
        warmUpBlocks,
        blocks: Math.max(runBlocks[purpose], minWarmUpsPerRun * warmUpBlocks),
        batches: batchesPerRun,
        shortenedAtOperations: runBudgetShare * budget.operations,
      }
      const stream = `${purpose} ${hashShare} ${sample.runs.length}`
      const run = this.mine(strategy, hashShare, shape, stream, part)
      if (run === 'over budget' && sample.runs.length > 0) break
      if (typeof run === 'string') sample = run
      else
        sample = { runs: [...sample.runs, run], purpose, operations: sample.operations + part.used }
    }
    if (sample === 'over budget') this.overBudget.push(strategy)
    this.#samples.set(key, sample)
    return sample
  }

  /**
   * One run. If the strategy breaks the chain, the study notes the violation.
   * @throws RuleError if the file has a mistake
   */
  mine(
    strategy: Strategy,
    hashShare: number,
    shape: Omit<LotterySettings, 'hashShare' | 'gamma' | 'startUpBlocks'>,
    stream: string,
    budget: Budget,
  ): Batch[] | Unmeasured {
    const { gamma, seed } = this.settings
    const settings = { ...shape, hashShare, gamma, startUpBlocks: this.warmUpBlocks }
    const [policy, random] = [policyOf(this.rules, strategy), new Random(seed).split(stream)]
    try {
      const batches = mineBatches(this.rules, policy, settings, random, budget)
      if (batches.length === 0) return 'over budget'
      this.blocks += shape.warmUpBlocks + blocksOf(batches)
      return batches
    } catch (error) {
      if (!(error instanceof BrokenChain)) throw error
      const { failure, message, height } = error
      // What fails without an attack is a mistake in the file too.
      if (strategy === honestMining || error.cause instanceof RuleMistake)
        throw new RuleError(message)
      this.blocks += height
      // A majority can slow, stop or split any chain, but sound rules keep it from making blocks faster.
      if (hashShare < 0.5 || failure === 'fast')
        this.violations.push({ failure, message, height, hashShare, strategy })
      return 'breaks the chain'
    }
  }

  revenue(sample: Sample, metric: Metric): Measured {
    const { rewardsVary } = this.calibration
    if (metric === 'income') {
      const rate = this.rewardsPerMs(sample, 'attackerRewards')
      return ratio(rate, this.#honestRateBeside(rate, sample.runs.length))
    }
    const batches = independentBatches(sample.runs)
    return ratioOfSums(batches, 'attackerRewards', 'allRewards', {
      rewardsVary,
      controlsTime: true,
    })
  }

  /** The calibration's rate, or one from as many runs as the attacker's if it would otherwise cause most of the noise. */
  #honestRateBeside(rate: Measured, count: number): Measured {
    const { honestRate } = this.calibration
    const isPrecise = honestRate.margin / honestRate.value <= rate.margin / rate.value
    if (isPrecise || count < minRateRuns) return honestRate
    const sample = this.sample(honestMining, rateHashShare, 'rate', count)
    const measured =
      typeof sample === 'object' ? this.rewardsPerMs(sample, 'allRewards') : honestRate
    return measured.margin < honestRate.margin ? measured : honestRate
  }

  rewardsPerMs({ runs, purpose }: Sample, whose: 'attackerRewards' | 'allRewards'): Measured {
    const { settlingBlocks, rewardsVary } = this.calibration
    const batches = independentBatches(runs)
    // The difficulty makes up for a slow batch. If it does so in later batches, the control would hide that noise.
    // The search only chooses strategies, so it can afford margins that are too narrow.
    const controlsTime =
      purpose === 'search' || (batches[0] as Batch).blocks >= 2 * (settlingBlocks ?? 0)
    return ratioOfSums(batches, whose, 'elapsedMs', { rewardsVary, controlsTime })
  }

  /** The revenue beyond that of honest mining. Undefined if the budget is too small to measure honest mining. */
  gain(sample: Sample, metric: Metric, hashShare: number): Measured | undefined {
    const honest = this.honestShare(hashShare, sample.runs.length)
    const unseenLoss = { value: 0, margin: unseenLossBlocks / blocksOf(sample.runs.flat()) }
    return honest && difference(difference(this.revenue(sample, metric), honest), unseenLoss)
  }

  /**
   * It is the hash share, unless the rules favour some miner.
   * @param count the runs that it is compared with. It is measured on as many, so that its noise shrinks with theirs
   */
  honestShare(hashShare: number, count = 1): Measured | undefined {
    if (this.calibration.isFair) return { value: hashShare, margin: 0 }
    const measuredOn = (runs: number) => {
      const sample = this.sample(honestMining, hashShare, 'honest', runs)
      return typeof sample === 'object' ? this.revenue(sample, 'share') : undefined
    }
    const first = measuredOn(1)
    return first && first.margin > negligible ? measuredOn(count) : first
  }
}
