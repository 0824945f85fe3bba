import { addAll, type ParameterValues, parameterValues, Random } from '../../model/index.ts'
import { builtInPolicy, type PolicyChoices, policyParameters } from '../built-in-policies.ts'
import type { ChainDeclaration, MiningPolicy } from '../declaration.ts'
import { timestampLies } from '../false-timestamps.ts'
import { difference, type Measured, ratio } from '../measured.ts'
import { settlingBlocksOf } from '../pace/settling.ts'
import { RuleError, Rules } from '../rules.ts'
import { BrokenChain, type Failure, unlessBroken } from './broken-chain.ts'
import { type Batch, mineBatches } from './lottery.ts'
import { type Probe, probeRules } from './probe.ts'
import { type Metric, ratioOfSums } from './revenue.ts'

/** A way to cheat, as `quorate run` names it. */
export interface Strategy {
  /** `cheating`, or the name of an author's policy. */
  readonly attack: string
  /** For `cheating`: the choices that differ from selfish mining. */
  readonly parameters: Partial<PolicyChoices>
}

export const selfishMining: Strategy = { attack: 'cheating', parameters: {} }
export const honestMining: Strategy = { attack: 'cheating', parameters: { attackWithholds: 0 } }

export function withChoices(strategy: Strategy, choices: Partial<PolicyChoices>): Strategy {
  const all = Object.entries({ ...strategy.parameters, ...choices })
  const differs = ([key, one]: [string, number]) =>
    policyParameters[key as keyof PolicyChoices].initial !== one
  return {
    ...strategy,
    parameters: Object.fromEntries(all.filter(differs).sort(([a], [b]) => (a < b ? -1 : 1))),
  }
}

export interface StudySettings {
  readonly parameters: ParameterValues
  readonly gamma: number
  readonly seed: number
}

/** What is measured once, before any attack. */
export interface Calibration extends Probe {
  /** The blocks that the difficulty takes to settle: 0 if it never reacts, and null if it does not settle. */
  readonly settlingBlocks: number | null
  /** The rewards per millisecond of all miners, if they are honest. */
  readonly honestRate: Measured
  /** Whether an honest miner's share of the rewards is its share of the hash power. */
  readonly isFair: boolean
  /** Whether some honest blocks pay more than others, as with fees. */
  readonly rewardsVary: boolean
  /** Whether false timestamps may change the outcome of a run. */
  readonly readsTimestamps: boolean
  /** Whether the difficulty depends on who mines. */
  readonly readsMaker: boolean
}

/** The calibration of a chain with a constant difficulty and reward, for a search that makes up no lies of its own. */
export function plainCalibration(intervalMs: number): Calibration {
  return {
    settlingBlocks: 0,
    honestRate: { value: 1 / intervalMs, margin: 0 },
    isFair: true,
    rewardsVary: false,
    readsTimestamps: false,
    readsMaker: false,
    accepted: [],
    maxAheadIntervals: 0,
    dependsOnDelays: false,
  }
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

/** The attacker, and at least one honest miner. */
export const nodesOf = ({ defaultNodes = 4 }: ChainDeclaration) => Math.max(2, defaultNodes)

export function rulesOf(chain: ChainDeclaration, { parameters, gamma }: StudySettings): Rules {
  return new Rules(chain, nodesOf(chain), { ...parameters, attackGamma: gamma })
}

/** Below this, a difference may be an error of rounding. */
export const negligible = 1e-6

/** A missing `return` or a misspelt name fails whenever its line is reached, so the attack is not to blame. */
const mistakes = /it returned undefined|no parameter|a block has no|its last argument has only/

/** Measures the revenue of strategies on one chain. */
export class Study {
  readonly chain: ChainDeclaration
  readonly calibration: Calibration
  /** The blocks of all its runs. */
  blocks = 0
  readonly violations: AttackViolation[] = []
  readonly #rules: Rules
  readonly #settings: StudySettings
  readonly #warmUpBlocks: number
  /** By hash share: the runs of an honest miner, if the chain is not fair. */
  readonly #honestRuns = new Map<number, Batch[]>()
  readonly #fingerprints = new Map<string, string | undefined>()

  /** @throws RuleError if the chain cannot be measured even when all miners are honest */
  constructor(chain: ChainDeclaration, settings: StudySettings, calibration?: Calibration) {
    this.chain = chain
    this.#rules = rulesOf(chain, settings)
    this.#settings = settings
    const settlingBlocks = calibration
      ? calibration.settlingBlocks
      : (settlingBlocksOf(this.#rules) ?? null)
    // Even at a constant difficulty, the first blocks are special: no race is under way.
    this.#warmUpBlocks = (settlingBlocks ?? 0) + 100
    this.calibration = calibration ?? this.#calibrate(settlingBlocks)
  }

  /** The author's policies. */
  get ownStrategies(): Strategy[] {
    return Object.keys(this.chain.policies ?? {}).map((attack) => ({ attack, parameters: {} }))
  }

  /** One run, in batches. They are not independent, so this is for comparing strategies on the same seed. */
  sample(strategy: Strategy, hashShare: number, index: number, batches = 24): Batch[] {
    return this.#mine(strategy, hashShare, 1_000, batches, `search ${index}`)
  }

  /** Independent runs of one batch each. Each `purpose` has seeds that nothing else uses. */
  runs(strategy: Strategy, hashShare: number, purpose: string, count: number): Batch[] {
    const blocks = Math.max(4_000, 2 * this.#warmUpBlocks)
    return Array.from({ length: count }, (_, i) =>
      this.#mine(strategy, hashShare, blocks, 1, `${purpose} ${hashShare} ${i}`),
    ).flat()
  }

  longRun(strategy: Strategy, hashShare: number, blocks: number): Batch[] {
    return this.#mine(strategy, hashShare, blocks, 1, 'long run')
  }

  /** The outcome of a short run. If two strategies have the same, the rules ignore their difference. */
  fingerprint(strategy: Strategy): string | undefined {
    const key = JSON.stringify(strategy)
    if (!this.#fingerprints.has(key)) this.#fingerprints.set(key, this.#outcomeOf(strategy))
    return this.#fingerprints.get(key)
  }

  revenue(batches: readonly Batch[], metric: Metric): Measured {
    const { honestRate, rewardsVary } = this.calibration
    if (metric === 'share')
      return ratioOfSums(batches, 'attackerRewards', 'allRewards', rewardsVary)
    return ratio(ratioOfSums(batches, 'attackerRewards', 'elapsedMs', rewardsVary), honestRate)
  }

  /** The revenue beyond that of honest mining. */
  gain(batches: readonly Batch[], metric: Metric, hashShare: number): Measured {
    return difference(this.revenue(batches, metric), this.honestShare(hashShare, batches.length))
  }

  /**
   * It is the hash share, unless the rules favour some miner.
   * @param count the batches that it is compared with. It is measured on as many, so that its noise shrinks with theirs.
   */
  honestShare(hashShare: number, count = 24): Measured {
    if (this.calibration.isFair) return { value: hashShare, margin: 0 }
    const runs = this.#honestRuns.get(hashShare) ?? []
    this.#honestRuns.set(hashShare, runs)
    const measured = () => this.revenue(runs, 'share')
    while (runs.length === 0 || (runs.length < count && measured().margin > negligible))
      addAll(runs, this.runs(honestMining, hashShare, `honest ${runs.length}`, 8))
    return measured()
  }

  #outcomeOf(strategy: Strategy): string | undefined {
    return unlessBroken(() => JSON.stringify(this.sample(strategy, 0.3, 0, 1)))
  }

  #calibrate(settlingBlocks: number | null): Calibration {
    const runs = this.runs(honestMining, 0.3, 'rate', 96)
    const { allRewards } = runs[0] as Batch
    const rewardsVary = runs.some((run) => Math.abs(run.allRewards / allRewards - 1) > negligible)
    const honestRate = ratioOfSums(runs, 'allRewards', 'elapsedMs', rewardsVary)
    if (this.fingerprint(selfishMining) !== this.#outcomeOf(selfishMining))
      throw new RuleError(
        'two runs with one seed differ, so a rule uses Math.random, Date or a variable that changes',
      )
    if (!(honestRate.value > 0))
      throw new RuleError('the rule reward pays nothing, so there is nothing to gain')
    const isFairTo = (hashShare: number, batches: Batch[]) => {
      const { value, margin } = ratioOfSums(batches, 'attackerRewards', 'allRewards', rewardsVary)
      return Math.abs(value - hashShare) <= 2 * margin + negligible
    }
    const changesRun = (attackTimestamps: number) =>
      this.fingerprint(withChoices(selfishMining, { attackTimestamps })) !==
      this.fingerprint(selfishMining)
    // A retarget reads only a few timestamps, and in a short run none of those may be the attacker's.
    const readsTimestamps =
      settlingBlocks !== 0 ||
      this.#rules.hasReadTimestamp ||
      [timestampLies.earliest, timestampLies.latest].some(changesRun)
    return {
      ...probeRules(this.#rules),
      settlingBlocks,
      honestRate,
      isFair: isFairTo(0.3, runs) && isFairTo(0.05, this.runs(honestMining, 0.05, 'rate', 16)),
      rewardsVary,
      readsTimestamps,
      readsMaker: this.#rules.hasReadMaker,
    }
  }

  #mine(
    strategy: Strategy,
    hashShare: number,
    batchBlocks: number,
    batches: number,
    stream: string,
  ) {
    const { gamma, seed } = this.#settings
    const settings = { hashShare, gamma, warmUpBlocks: this.#warmUpBlocks, batchBlocks, batches }
    this.blocks += this.#warmUpBlocks + batchBlocks * batches
    try {
      return mineBatches(
        this.#rules,
        this.#policyOf(strategy),
        settings,
        new Random(seed).split(stream),
      )
    } catch (error) {
      if (!(error instanceof BrokenChain)) throw error
      const { failure, message, height } = error
      // What fails without an attack is a mistake in the file too.
      if (strategy === honestMining || mistakes.test(message)) throw new RuleError(message)
      // A majority can slow, stop or split any chain, but sound rules keep it from making blocks faster.
      if (hashShare < 0.5 || failure === 'fast')
        this.violations.push({ failure, message, height, hashShare, strategy })
      throw error
    }
  }

  #policyOf({ attack, parameters }: Strategy): MiningPolicy {
    return (
      this.chain.policies?.[attack] ??
      builtInPolicy(this.#rules, parameterValues(policyParameters, parameters))
    )
  }
}
