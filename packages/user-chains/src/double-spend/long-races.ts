import { maxOf } from '@quorate/primitives/long-lists'
import type { Random } from '@quorate/protocol-api'
import { PolicyError } from '../attacker.ts'
import type { Budget } from '../budget.ts'
import type { MiningPolicy } from '../declaration.ts'
import {
  attackerNode,
  equalMiners,
  firstHonestNode,
  nextFindMs,
  steadyMiners,
} from '../miner-group.ts'
import { RuleError } from '../rules.ts'
import { policyOf, type Strategy } from '../strategy.ts'
import { BranchMiners } from './branch-miners.ts'
import { drawBase, type History } from './history.ts'
import type { Fork } from './observer.ts'
import { switchesTo } from './reorg.ts'
import type { ReversalChances } from './reversal-chances.ts'
import { type Chance, wilsonInterval } from './sampling.ts'

// If a branch with less work can win, an attacker that is far behind has not lost: it can lower the difficulty of its
// secret branch, and overtake many retargets later. Such a win is not rare, so these races have the true odds.

/** An attack that undid a payment in a long race, at every depth that was tried. */
interface LongRaceWin {
  /** The attacker's share of all hash power. */
  readonly hashShare: number
  /** The attack, as in `ReversalChances`. */
  readonly strategy: ReversalChances['strategy']
  /** The races that measured the attack. The race that found the attack is not one of them. */
  readonly races: number
  readonly wins: number
  /** The most honest blocks that one of the attacker's wins has undone. */
  readonly undoneBlocks: number
}

/** The races that last for many periods of the difficulty rule. */
export interface LongRaces {
  /** The retarget period. If the rule has none, the blocks that the difficulty takes to settle. */
  readonly periodBlocks: number
  /** A race ends when the honest branch has this many blocks. */
  readonly maxBlocks: number
  /** The shares of the hash power that were tried, in ascending order. */
  readonly hashShares: readonly number[]
  /** The attack that won with the least of those shares. Null if no attack won. */
  readonly win: LongRaceWin | null
  /** Whether the budget was too small to try each attack for the whole length of a race with the least share. */
  readonly isCutShort: boolean
}

export interface LongRaceSettings {
  readonly history: History
  readonly periodBlocks: number
  /** The attacker publishes once the payment has this many confirmations, and is final. */
  readonly depth: number
  readonly hashShares: readonly number[]
  /** Only their timestamps and uncles are used. */
  readonly strategies: readonly Strategy[]
}

/** With 10% of the hash power, a time warp overtakes Bitcoin's honest miners after 12 of their periods. */
const racePeriods = 32
const minRaceBlocks = 2_000
/** A branch that still loses with this many times the honest branch's limit is refused for another reason than its length. */
const maxSecretFactor = 3
/** The attacker asks `head` whenever the fork has grown by this share, so that a costly rule is asked rarely. */
const askingGrowth = 1 / 32
const [trialRaces, measuredRaces] = [3, 20]
/** Of the remaining budget: for the first race of an attack, and for its other trial races. */
const budgetShares = { firstRace: 1 / 2, moreRaces: 1 / 40 }

/** Tries each attack with the least hash power first, and measures the first that wins. */
export function searchLongRaces(
  settings: LongRaceSettings,
  random: Random,
  budget: Budget,
): LongRaces {
  const { history, periodBlocks, depth, strategies } = settings
  const maxBlocks = depth + Math.max(minRaceBlocks, racePeriods * periodBlocks)
  const found = { periodBlocks, maxBlocks, hashShares: [] as number[], isCutShort: false }
  for (const [i, hashShare] of settings.hashShares.entries()) {
    let isTried = true
    for (const strategy of strategies) {
      const { act: _, ...policy } = policyOf(history.rules, strategy)
      const race = { history, depth, maxBlocks, hashShare, policy }
      let trials = runRaces(race, 1, random, budget.part(budgetShares.firstRace))
      isTried &&= trials.length > 0
      if (trials[0] === 0)
        trials = runRaces(race, trialRaces - 1, random, budget.part(budgetShares.moreRaces))
      if (!trials.some((blocks) => blocks > 0)) continue
      const races = runRaces(race, measuredRaces, random, budget.part(1))
      const wins = races.filter((blocks) => blocks > 0).length
      const undoneBlocks = maxOf([...trials, ...races])
      const win = { hashShare, strategy, races: races.length, wins, undoneBlocks }
      return { ...found, hashShares: [...found.hashShares, hashShare], win }
    }
    if (isTried) found.hashShares.push(hashShare)
    else found.isCutShort ||= i === 0
  }
  return { ...found, win: null }
}

interface Race {
  readonly history: History
  readonly depth: number
  readonly maxBlocks: number
  readonly hashShare: number
  readonly policy: MiningPolicy
}

/** @returns the outcomes of the races that ended within the budget */
function runRaces(race: Race, count: number, random: Random, budget: Budget): number[] {
  const outcomes: number[] = []
  while (outcomes.length < count) {
    try {
      const undoneBlocks = runLongRace(race, random, budget)
      if (undoneBlocks === undefined) break
      outcomes.push(undoneBlocks)
    } catch (error) {
      // An attack that makes a rule fail undoes no payment.
      if (!(error instanceof RuleError) || error instanceof PolicyError) throw error
      outcomes.push(0)
    }
  }
  return outcomes
}

/** @returns the honest blocks that the attacker undid, which is 0 if it lost; undefined if the budget ends first */
function runLongRace(race: Race, random: Random, budget: Budget): number | undefined {
  const { history, depth, maxBlocks, hashShare, policy } = race
  const { rules, finalDepth } = history
  const base = drawBase(history, random)
  const fork: Fork = { rules, history: history.blocks, base, honest: [], secret: [] }
  const { honest, secret } = fork
  const others = new BranchMiners(fork, honest, equalMiners(rules, 1 - hashShare, firstHonestNode))
  const own = new BranchMiners(fork, secret, steadyMiners([hashShare], attackerNode), { policy })
  const isFinal = (nowMs: number) =>
    finalDepth === undefined ||
    (rules.final(others.tip, others.observer.viewAt(nowMs))?.height ?? 0) > base.height
  let [atMs, nextAsked] = [base.data as number, 0]
  while (honest.length < maxBlocks && secret.length < maxSecretFactor * maxBlocks) {
    if (budget.isSpent) return undefined
    // An attacker that is far ahead already only waits for the confirmations.
    const isWaiting = honest.length < depth && secret.length >= maxBlocks
    const groups = isWaiting ? [others.group] : [own.group, others.group]
    atMs = nextFindMs(rules, groups, atMs, random.exponential(1))
    const ownRate = isWaiting ? 0 : own.group.rateAt(atMs)
    const isOwn = random.next() * (ownRate + others.group.rateAt(atMs)) < ownRate
    const miners = isOwn ? own : others
    miners.find(atMs, random)
    const [blocks, nowMs] = [honest.length + secret.length, Math.floor(atMs)]
    if (honest.length < depth || secret.length === 0 || blocks < nextAsked) continue
    nextAsked = blocks * (1 + askingGrowth)
    if (isFinal(nowMs) && switchesTo(fork, nowMs, nowMs)) return honest.length
  }
  return 0
}

/**
 * The short races have ended before a patient attacker could win, and the long races are too few to show that a chance is
 * small. So every chance is only a lower bound. An attacker can leave some of its hash power unused, so a win in a long
 * race counts for all stronger attackers too.
 */
export function withLongRaces(attacker: ReversalChances, { win }: LongRaces): ReversalChances {
  const isShown = win !== null && win.wins > 0 && win.hashShare <= attacker.hashShare
  const value = isShown ? win.wins / win.races : 0
  const low = isShown ? wilsonInterval(value, win.races).low : 0
  const bound = (chance: Chance): Chance =>
    low > chance.low ? { value, low, high: 1 } : { ...chance, high: 1 }
  const { byDepth, final } = attacker
  return {
    ...attacker,
    byDepth: byDepth.map(bound),
    final: final && bound(final),
    followsMostWork: false,
  }
}
