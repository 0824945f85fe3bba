import { mean } from '@quorate/primitives/intervals'
import type { Random } from '@quorate/protocol-api'
import type { Budget } from '../budget.ts'
import type { Measured } from '../measured.ts'
import { equalMiners, type GroupMember, type MinerGroup } from '../miner-group.ts'
import type { Rules } from '../rules.ts'
import { HonestChain } from './honest-chain.ts'
import { type Oscillation, oscillationOf } from './oscillation.ts'
import { type DifficultyRange, difficultyRangeOf } from './steady-pace.ts'

// The proportions are those of the steady and the variable miners in Toomim's simulator of Bitcoin Cash.

/** As multiples of the hash power that keeps the pace at the normal difficulty. */
export const steadyPower = 0.3
export const hopperPower = 2

const batches = 20
/** If the budget allows fewer blocks than this, the loss is mostly noise. */
const minBlocks = 1_000
/** The swing leaves out this share of the blocks at each end, so that it does not grow with the length of the run. */
const outlierShare = 0.05
const maxPoints = 400
const defaultShownBlocks = 800

/**
 * What happens if a miner leaves while the difficulty is high, and returns when it is low. The measurement counts
 * blocks, and ignores the rule `reward`.
 */
export interface Hopping {
  /** How many fewer blocks per hash the steady miners get than all miners do on average, as a share. */
  readonly steadyLoss: Measured
  /** How many more blocks per hash the hopping miner gets than that average, as a share. */
  readonly hopperGain: Measured
  readonly meanIntervalMs: number
  readonly difficulty: DifficultyRange
  /** The range of the difficulty in nine of ten blocks, from the 5th to the 95th percentile. */
  readonly swing: DifficultyRange
  /** How regularly the difficulty passes its normal value. A large swing need not be regular. */
  readonly oscillation: Oscillation
  /** The blocks that were measured. */
  readonly blocks: number
  /** Some of the last blocks. The hash power is that of all miners together. */
  readonly series: readonly {
    readonly blocks: number
    readonly difficulty: number
    readonly hashPower: number
  }[]
}

export interface HoppingSettings {
  readonly warmUpBlocks: number
  /** At most this many are measured. */
  readonly blocks: number
  /** The mean difficulty with a steady hash power of 1. The hopping miner leaves while the difficulty is higher. */
  readonly normalDifficulty: number
}

/** Each block is shared by the odds that each side had of finding it, which removes the noise of the lottery. */
interface Tally {
  blocks: number
  hashes: number
  steadyBlocks: number
  steadyHashes: number
}

/** @returns 'unfinished' if the budget allows too few blocks */
export function hoppingOf(
  rules: Rules,
  settings: HoppingSettings,
  random: Random,
  budget: Budget,
): Hopping | 'runs away' | 'unfinished' {
  const { warmUpBlocks, normalDifficulty } = settings
  const chain = new HonestChain(rules, random)
  const miners = minersOf(rules, normalDifficulty)
  const tallies: Tally[] = []
  const hashPowers: number[] = []
  while (tallies.length < settings.blocks && !budget.isSpent) {
    chain.mine(miners)
    if (chain.hasRunAway) return 'runs away'
    if (chain.head.height <= warmUpBlocks) continue
    const { tally, hashPower } = tallyOfHead(chain.miners)
    tallies.push(tally)
    hashPowers.push(hashPower)
  }
  const blocks = tallies.length
  if (blocks < Math.max(minBlocks, warmUpBlocks)) return 'unfinished'
  const measured = chain.head.latest(blocks).reverse()
  const difficulties = measured.map(({ difficulty }) => difficulty)
  const oscillation = oscillationOf(difficulties.map((one) => (one > normalDifficulty ? 1 : 0)))
  const startOf = (batch: number) => Math.floor((batch * blocks) / batches)
  const sums = Array.from({ length: batches }, (_, i) =>
    sumOf(tallies.slice(startOf(i), startOf(i + 1))),
  )
  return {
    steadyLoss: jackknife(sums, steadyLossOf),
    hopperGain: jackknife(sums, hopperGainOf),
    meanIntervalMs: (chain.nowMs - (chain.foundMs[warmUpBlocks] as number)) / blocks,
    difficulty: difficultyRangeOf(measured),
    swing: swingOf(difficulties),
    oscillation,
    blocks,
    series: seriesOf(difficulties, hashPowers, oscillation),
  }
}

/** The steady miners, and then the hopping ones. Both use all nodes, so a rule that reads the maker favours neither. */
function minersOf(rules: Rules, normalDifficulty: number): GroupMember[] {
  const steady = equalMiners(rules, steadyPower)
  const hashPower = (difficulty: number) =>
    difficulty > normalDifficulty ? 0 : hopperPower / rules.nodes
  return [...steady, ...steady.map(({ maker }) => ({ maker, hashPower }))]
}

/** On average, a miner's hashes are the sum of the difficulties of its blocks. */
function tallyOfHead({ rates, difficulties }: MinerGroup): { tally: Tally; hashPower: number } {
  let [rate, power, steadyRate, steadyPower] = [0, 0, 0, 0]
  for (let miner = 0; miner < rates.length; miner += 1) {
    if (2 * miner === rates.length) [steadyRate, steadyPower] = [rate, power]
    rate += rates[miner] as number
    power += (rates[miner] as number) * (difficulties[miner] as number)
  }
  const tally = {
    blocks: 1,
    hashes: power / rate,
    steadyBlocks: steadyRate / rate,
    steadyHashes: steadyPower / rate,
  }
  return { tally, hashPower: power }
}

function sumOf(tallies: readonly Tally[]): Tally {
  const sum = { blocks: 0, hashes: 0, steadyBlocks: 0, steadyHashes: 0 }
  for (const tally of tallies) {
    sum.blocks += tally.blocks
    sum.hashes += tally.hashes
    sum.steadyBlocks += tally.steadyBlocks
    sum.steadyHashes += tally.steadyHashes
  }
  return sum
}

function swingOf(difficulties: readonly number[]): DifficultyRange {
  const sorted = Float64Array.from(difficulties).sort()
  const outliers = Math.floor(outlierShare * sorted.length)
  return { min: sorted[outliers] as number, max: sorted.at(-1 - outliers) as number }
}

/** Four periods, if the difficulty has a period. */
function seriesOf(
  difficulties: readonly number[],
  hashPowers: readonly number[],
  { periodBlocks }: Oscillation,
): Hopping['series'] {
  const wanted = periodBlocks === null ? defaultShownBlocks : Math.max(100, 4 * periodBlocks)
  const first = Math.max(0, difficulties.length - wanted)
  const stride = Math.ceil((difficulties.length - first) / maxPoints)
  return difficulties
    .slice(first)
    .flatMap((difficulty, i) =>
      i % stride === 0 ? { blocks: i, difficulty, hashPower: hashPowers[first + i] as number } : [],
    )
}

function steadyLossOf({ blocks, hashes, steadyBlocks, steadyHashes }: Tally): number {
  return 1 - steadyBlocks / blocks / (steadyHashes / hashes)
}

function hopperGainOf({ blocks, hashes, steadyBlocks, steadyHashes }: Tally): number {
  if (steadyHashes >= hashes) return 0
  return (1 - steadyBlocks / blocks) / (1 - steadyHashes / hashes) - 1
}

/** A batch may be shorter than one oscillation, so the figure of a single batch would be biased. */
function jackknife(tallies: readonly Tally[], figureOf: (all: Tally) => number): Measured {
  const figureWithout = (left: Tally | undefined) =>
    figureOf(sumOf(tallies.filter((one) => one !== left)))
  const value = figureWithout(undefined)
  const spread = mean(tallies.map((left) => (tallies.length - 1) * figureWithout(left)))
  return { value, margin: (spread.high as number) - spread.value }
}
