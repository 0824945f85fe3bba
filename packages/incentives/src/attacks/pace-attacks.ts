import { Random } from '@quorate/protocol-api'
import { Budget } from '@quorate/user-chains/budget'
import { policyParameters } from '@quorate/user-chains/built-in-policies'
import {
  firstLies,
  type Lie,
  longTimeWarpsFor,
  namedLies,
  neighbourOf,
  randomLie,
  timeWarpFor,
} from '@quorate/user-chains/double-spend/timestamp-patterns'
import { maxKeptFactor } from '@quorate/user-chains/pace/steady-pace'
import {
  authorsStrategies,
  honestMining,
  keyOf,
  type Strategy,
  selfishMining,
  withChoices,
} from '@quorate/user-chains/strategy'
import { type Batch, blocksOf } from './lottery.ts'
import type { Study } from './study.ts'

// Attacks whose aim is to change the chain's pace, and not to earn more. Many lies get a short run, and the few that
// changed the pace most get a long one. The study notes those that break the chain.

/** Each kind of attacker searches with its last share, and then finds the least of its shares with which an attack works. */
const minorityShares = [0.05, 0.25, 0.45]
/** With less than 60%, the honest miners now and then win a long race, and their timestamps end a time warp. */
const majorityShares = [0.6, 0.9]
export const maxAttackShare = majorityShares.at(-1) as number

/** Lengths of runs, as multiples of the warm-up and as limits. Bitcoin's time warp takes seven periods to break the chain. */
const shortRun = { warmUps: 2, minBlocks: 600, maxBlocks: 15_000 }
/** A rule without retarget periods shows a trend long before it has settled. */
const trendRun = { ...shortRun, maxBlocks: 2_500 }
const longRun = { warmUps: 10, minBlocks: 4_000, maxBlocks: 60_000 }
const longRunLies = 3
/** A time warp runs for this many retarget periods, however long they are. Litecoin's takes 20 to break the chain. */
const warpRunPeriods = 32
/** Those runs come after the search, and may add this share to its budget. */
const warpRunsShare = 0.5
/** Without retarget periods, some run must last this many times as long as the difficulty takes to settle. */
const minSettlingTimes = 3
/** The share of an attacker's budget for its short runs. */
const shortRunsShare = 0.65
/** A lie that speeds the chain up by this factor may raise a minority's income, or help a branch to get ahead. */
const minUsefulSpeed = { minority: 1.02, alone: 1.5 }

/** An attack that leaves the chain intact. */
interface PaceAttack {
  readonly strategy: Strategy
  readonly hashShare: number
  /** How many times too fast the blocks came over the whole run. */
  readonly speed: number
  readonly blocks: number
}

/** How far the attacks on the pace have looked, in the difficulty rule's own periods. */
export interface PaceHorizon {
  /** The retarget period. If the rule has none, the blocks that the difficulty takes to settle. */
  readonly periodBlocks: number
  /** The periods that the runs have covered, unless they broke the chain. */
  readonly periods: number
  /** If the budget has ended the runs before this many periods, the question is not answered. */
  readonly neededPeriods: number
}

export interface PaceAttacks {
  /** The number of different strategies whose runs were long enough to show a trend. */
  readonly tried: number
  /** Whether the budget ended the search early. */
  readonly isCutShort: boolean
  /** Whether the budget was too small for the time warp, or for the horizon. If no timestamps are searched, for one of the named strategies. */
  readonly isUnanswered: boolean
  /** Null if no timestamps are searched, if they have already sped the chain up, or if the difficulty has no period. */
  readonly horizon: PaceHorizon | null
  /** The strategies that were asked for by name, but for which the budget was too small. */
  readonly overBudget: readonly Strategy[]
  /** The fastest of the long runs. */
  readonly fastest: PaceAttack | undefined
  /** The lies that are worth trying for the other questions: those of a minority, and of a miner that is alone on its branch. */
  readonly lies: { readonly minority: readonly Lie[]; readonly alone: readonly Lie[] }
}

const publishing = (lie: Lie) => withChoices(honestMining, lie)
const withholding = (lie: Lie) => withChoices(selfishMining, lie)
const excluding = (lie: Lie) => withChoices(selfishMining, { ...lie, attackExcludes: 1 })

/**
 * The kinds of attacker, in the order in which they search. Each may use `budgetShare` of what is left. After the first
 * lies, it tries `searchedLies` random ones, and as many changes to the best one so far.
 */
const attackers = {
  majority: { strategyOf: excluding, shares: majorityShares, searchedLies: 40, budgetShare: 0.45 },
  minority: { strategyOf: publishing, shares: minorityShares, searchedLies: 10, budgetShare: 0.45 },
  // With 45% of the hash power, a selfish miner makes two thirds of the blocks, and so of the timestamps.
  selfish: { strategyOf: withholding, shares: minorityShares, searchedLies: 10, budgetShare: 0.85 },
}
type AttackerKind = keyof typeof attackers

/**
 * @param only the one strategy to try
 * @throws RuleError
 */
export function attackPace(study: Study, only?: Strategy): PaceAttacks {
  const { budget, calibration, rules } = study
  const search = new PaceSearch(study)
  const given = only ? [only] : authorsStrategies(rules)
  // The calibration's short runs may have missed a rule that reacts only to a long gap between timestamps.
  const { difficulty, valid } = rules.declared
  const isSearched = !only && Boolean(calibration.readsTimestamps || difficulty || valid)
  const givenBudget = budget.part(isSearched ? 1 / 3 : 1)
  const overBudget = given.filter((strategy, i) => {
    const part = givenBudget.part(1 / (given.length - i))
    const shares = [...minorityShares, ...majorityShares]
    return !search.runLong(strategy, shares, part)
  })
  const lies = { minority: [] as Lie[], alone: [] as Lie[] }
  if (isSearched) {
    const alone = search.searchAs('majority')
    const minority = search.searchAs('minority')
    if (!study.violations.some(({ hashShare }) => hashShare < 0.5)) search.searchAs('selfish')
    lies.alone = fastestLie(alone, minUsefulSpeed.alone)
    lies.minority = fastestLie(minority, minUsefulSpeed.minority)
    // If the fork choice counts blocks, a minority can win with a branch whose difficulty it has lowered.
    for (const lie of lies.alone) search.runLong(excluding(lie), minorityShares.slice(-1), budget)
  }
  const horizon = isSearched ? search.coverPeriods() : null
  const { tried, isCutShort, fastest } = search
  const isTooShort = horizon !== null && horizon.periods < horizon.neededPeriods
  const isUnanswered = isSearched ? !search.hasTriedTimeWarp || isTooShort : overBudget.length > 0
  return { tried: tried.size, isCutShort, isUnanswered, horizon, overBudget, fastest, lies }
}

/** A lie with the speed of its short run. The speed is infinite or 0 if the lie broke the chain. */
interface Trial {
  readonly lie: Lie
  readonly speed: number
}

/** @returns no lie if none reaches the speed */
function fastestLie(trials: readonly Trial[], minSpeed: number): Lie[] {
  const maxSpeed = trials.reduce((greatest, { speed }) => Math.max(greatest, speed), minSpeed)
  const fastest = trials.find(({ speed }) => speed === maxSpeed)
  return fastest ? [fastest.lie] : []
}

class PaceSearch {
  readonly tried = new Set<string>()
  hasTriedTimeWarp = false
  isCutShort = false
  fastest: PaceAttack | undefined = undefined
  readonly #study: Study
  /** The length of the longest run that left the chain intact. */
  #reachedBlocks = 0

  constructor(study: Study) {
    this.#study = study
  }

  /** @returns the lies that were tried, beginning with those that changed the pace most */
  searchAs(kind: AttackerKind): Trial[] {
    const { strategyOf, shares, budgetShare } = attackers[kind]
    const budget = this.#study.budget.part(budgetShare)
    const hashShare = shares.at(-1) as number
    const trials = this.#shortRuns(kind, hashShare, budget.part(shortRunsShare))
    // One lie that breaks the chain in each direction is enough.
    const breaking = [Number.POSITIVE_INFINITY, 0].flatMap(
      (speed) =>
        trials.find((one) => one.speed === speed && (speed > 0 || kind !== 'majority')) ?? [],
    )
    for (const { lie } of breaking) this.#weaken(strategyOf(lie), shares, budget)
    const promising = breaking.length > 0 ? [] : trials.slice(0, longRunLies)
    for (const [i, { lie, speed }] of promising.entries()) {
      const found = this.#study.violations.length
      // A lie that already speeds the chain up must get a whole run, even if all other attacks then get none.
      const isWorking = i === 0 && speed > maxKeptFactor
      this.runLong(
        strategyOf(lie),
        [hashShare],
        isWorking ? this.#study.budget.part(1) : budget.part(1 / 2),
      )
      if (this.#study.violations.length === found) continue
      this.#weaken(strategyOf(lie), shares, budget)
      break
    }
    return trials
  }

  /** Runs the time warps for many retarget periods. If the rule has no such periods, the search's own runs must suffice. */
  coverPeriods(): PaceHorizon | null {
    const { budget, calibration, rules, violations } = this.#study
    const { retargets, settlingBlocks } = calibration
    const isFast = () => violations.some(({ failure }) => failure === 'fast')
    if (isFast()) return null
    if (!retargets) {
      if (!settlingBlocks) return null
      const periods = this.#reachedBlocks / settlingBlocks
      return { periodBlocks: settlingBlocks, periods, neededPeriods: minSettlingTimes }
    }
    const { periodBlocks } = retargets
    const blocks = Math.max(longRun.minBlocks, warpRunPeriods * periodBlocks)
    const length = { ...longRun, minBlocks: blocks, maxBlocks: blocks }
    const all = new Budget(warpRunsShare * budget.operations)
    const lies = [timeWarpFor(rules, retargets), ...longTimeWarpsFor(rules, retargets)]
    let periods = blocks / periodBlocks
    for (const [i, lie] of lies.entries()) {
      const strategy = excluding({ ...lie, attackMaxLie: this.#maxLie })
      const run = this.#runNoted(strategy, maxAttackShare, length, all.part(1 / (lies.length - i)))
      if (isFast()) {
        this.#weaken(strategy, majorityShares, all, length)
        return null
      }
      if (run !== 'breaks the chain') periods = Math.min(periods, run / periodBlocks)
    }
    return { periodBlocks, periods, neededPeriods: warpRunPeriods }
  }

  /** @returns false if the budget was too small for a run */
  runLong(strategy: Strategy, shares: readonly number[], budget: Budget): boolean {
    const runs = shares.map((hashShare, i) =>
      this.#runNoted(strategy, hashShare, longRun, budget.part(1 / (shares.length - i))),
    )
    return runs.every((run) => run === 'breaks the chain' || run >= this.#lengthOf(this.#trendRun))
  }

  /**
   * Runs a strategy, and notes it if it is the fastest so far.
   * @returns the blocks that the budget has allowed
   */
  #runNoted(strategy: Strategy, hashShare: number, length: typeof longRun, budget: Budget) {
    const run = this.#run(strategy, hashShare, length, budget)
    if (typeof run === 'string') return run === 'over budget' ? 0 : run
    const [blocks, speed] = [blocksOf(run), this.#speedOf(run)]
    if (speed > (this.fastest?.speed ?? 0)) this.fastest = { strategy, hashShare, speed, blocks }
    return blocks
  }

  /** Tries a strategy that has broken the chain with the smaller shares, until one of them breaks it too. */
  #weaken(strategy: Strategy, shares: readonly number[], budget: Budget, length = longRun): void {
    const smaller = shares.slice(0, -1)
    const found = this.#study.violations.length
    for (const [i, hashShare] of smaller.entries())
      if (this.#study.violations.length === found)
        this.#run(strategy, hashShare, length, budget.part(1 / (smaller.length - i)))
  }

  #shortRuns(kind: AttackerKind, hashShare: number, budget: Budget): Trial[] {
    const { strategyOf, searchedLies } = attackers[kind]
    const { calibration, settings, rules } = this.#study
    const random = new Random(settings.seed).split(kind)
    const isMajority = kind === 'majority'
    const first = [
      ...(isMajority ? [timeWarpFor(rules, calibration.retargets)] : []),
      ...firstLies(Math.min(calibration.settlingBlocks ?? 0, shortRun.maxBlocks)),
    ]
    const searched = Math.ceil(searchedLies * settings.budgetFactor)
    const scoreOf = ({ speed }: Trial) => (isMajority ? speed : Math.max(speed, 1 / speed))
    const trials: Trial[] = []
    for (let i = 0; i < first.length + 2 * searched; i += 1) {
      const [best] = trials
      if (i >= namedLies.length && best && scoreOf(best) === Number.POSITIVE_INFINITY) break
      const isRandom = !best || i < first.length + searched
      const next = first[i] ?? (isRandom ? randomLie(random) : neighbourOf(best.lie, random))
      const lie = { ...next, attackMaxLie: this.#maxLie }
      const key = keyOf(strategyOf(lie))
      if (this.tried.has(key)) continue
      this.isCutShort ||= budget.isSpent
      if (budget.isSpent) break
      const isTimeWarp = isMajority && i === 0
      const operations = Math.min(budget.left, budget.operations / namedLies.length)
      const part = isTimeWarp ? this.#study.budget.part(1 / 2) : new Budget(operations)
      const speed = this.#trendOf(
        strategyOf(lie),
        hashShare,
        isTimeWarp ? shortRun : this.#trendRun,
        part,
      )
      if (isTimeWarp) this.hasTriedTimeWarp = speed !== undefined && !part.isSpent
      if (speed === undefined) continue
      const better = trials.filter((one) => scoreOf(one) >= scoreOf({ lie, speed }))
      trials.splice(better.length, 0, { lie, speed })
    }
    return trials
  }

  /** The speed in the second half of a short run. Undefined if the budget is too small. */
  #trendOf(
    strategy: Strategy,
    hashShare: number,
    length: typeof longRun,
    budget: Budget,
  ): number | undefined {
    const { violations } = this.#study
    const found = violations.length
    const run = this.#run(strategy, hashShare, length, budget)
    if (run === 'over budget') return undefined
    // The batches are in reverse order.
    if (typeof run === 'object') return this.#speedOf(run.slice(0, 1))
    return violations[found]?.failure === 'fast' ? Number.POSITIVE_INFINITY : 0
  }

  #run(strategy: Strategy, hashShare: number, length: typeof longRun, budget: Budget) {
    const blocks = this.#lengthOf(length)
    const shape = { warmUpBlocks: 0, blocks, batches: 2 }
    const run = this.#study.mine(strategy, hashShare, shape, 'pace', budget)
    const reached = run === 'breaks the chain' ? blocks : run === 'over budget' ? 0 : blocksOf(run)
    if (reached >= this.#lengthOf(this.#trendRun)) this.tried.add(keyOf(strategy))
    this.isCutShort ||= reached < blocks
    if (typeof run === 'object') this.#reachedBlocks = Math.max(this.#reachedBlocks, reached)
    return run
  }

  get #maxLie(): number {
    const { maxAheadIntervals } = this.#study.calibration
    return Math.max(maxAheadIntervals, policyParameters.attackMaxLie.initial)
  }

  get #trendRun(): typeof longRun {
    const { retargets, startUpBlocks } = this.#study.calibration
    return retargets || startUpBlocks > trendRun.minBlocks ? shortRun : trendRun
  }

  #lengthOf({ warmUps, minBlocks, maxBlocks }: typeof longRun): number {
    const { warmUpBlocks, calibration } = this.#study
    const wanted = calibration.settlingBlocks === null ? maxBlocks : warmUps * warmUpBlocks
    return 2 * Math.ceil(Math.min(maxBlocks, Math.max(minBlocks, wanted)) / 2)
  }

  #speedOf(batches: readonly Batch[]): number {
    const elapsedMs = batches.reduce((sum, batch) => sum + batch.elapsedMs, 0)
    return (blocksOf(batches) * this.#study.rules.intervalMs) / elapsedMs
  }
}
