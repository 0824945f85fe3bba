import { mean } from '../../base/intervals.ts'
import type { Random } from '../../model/index.ts'
import type { Measured } from '../measured.ts'
import type { Rules } from '../rules.ts'
import { type HashPower, HonestChain, steadyMiners } from './honest-chain.ts'
import { type Oscillation, oscillationOf } from './oscillation.ts'
import { type DifficultyRange, difficultyRangeOf } from './steady-pace.ts'

// The proportions are those of the steady and the variable miners in Toomim's simulator of Bitcoin Cash.

/** As multiples of the hash power that keeps the pace at the normal difficulty. */
export const steadyPower = 0.3
export const hopperPower = 2

const batches = 20
const maxPoints = 400
const defaultShownBlocks = 800

/** What happens if a miner leaves while the difficulty is high, and returns when it is low. */
export interface Hopping {
  /** How many fewer blocks per hash the steady miners get than all miners do on average, as a share. */
  readonly steadyLoss: Measured
  /** How many more blocks per hash the hopping miner gets than that average, as a share. */
  readonly hopperGain: Measured
  readonly meanIntervalMs: number
  readonly difficulty: DifficultyRange
  /** Of whether the difficulty is above normal. That leaves out the height of the swings, which varies a lot. */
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

/** @returns undefined if the difficulty runs away */
export function hoppingOf(
  rules: Rules,
  settings: HoppingSettings,
  random: Random,
): Hopping | undefined {
  const { warmUpBlocks, blocks, normalDifficulty } = settings
  const chain = new HonestChain(rules, random)
  const miners = minersOf(rules.nodes, normalDifficulty)
  const tallies = Array.from({ length: batches }, emptyTally)
  const hashPowers: number[] = []
  for (let i = -warmUpBlocks; i < blocks; i += 1) {
    chain.mine(miners)
    if (chain.hasRunAway) return undefined
    if (i >= 0) hashPowers.push(count(chain, tallies[Math.floor((i * batches) / blocks)] as Tally))
  }
  const measured = chain.head.latest(blocks).reverse()
  const oscillation = oscillationOf(
    measured.map(({ difficulty }) => (difficulty > normalDifficulty ? 1 : 0)),
  )
  const shown = Math.min(
    blocks,
    Math.max(100, 4 * (oscillation.periodBlocks ?? defaultShownBlocks / 4)),
  )
  const stride = Math.ceil(shown / maxPoints)
  const series = measured
    .slice(-shown)
    .flatMap(({ difficulty }, i) =>
      i % stride === 0
        ? { blocks: i, difficulty, hashPower: hashPowers[blocks - shown + i] as number }
        : [],
    )
  return {
    steadyLoss: jackknife(
      tallies,
      (all) => 1 - all.steadyBlocks / all.blocks / (all.steadyHashes / all.hashes),
    ),
    hopperGain: jackknife(tallies, hopperGainOf),
    meanIntervalMs: (chain.nowMs - (chain.foundMs[warmUpBlocks] as number)) / blocks,
    difficulty: difficultyRangeOf(measured),
    oscillation,
    blocks,
    series,
  }
}

/** The steady miners, and then the hopping ones. Both use all nodes, so a rule that reads the maker favours neither. */
function minersOf(nodes: number, normalDifficulty: number): HashPower[] {
  const hopper: HashPower = (difficulty) =>
    difficulty > normalDifficulty ? 0 : hopperPower / nodes
  return [
    ...steadyMiners(new Array(nodes).fill(steadyPower / nodes)),
    ...new Array(nodes).fill(hopper),
  ]
}

const emptyTally = (): Tally => ({ blocks: 0, hashes: 0, steadyBlocks: 0, steadyHashes: 0 })

/**
 * Adds the head to the tally. On average, a miner's hashes are the sum of the difficulties of its blocks.
 * @returns the hash power when the head was found
 */
function count({ rates, difficulties }: HonestChain, tally: Tally): number {
  let [rate, power, steadyRate, steadyPower] = [0, 0, 0, 0]
  for (let miner = 0; miner < rates.length; miner += 1) {
    if (2 * miner === rates.length) [steadyRate, steadyPower] = [rate, power]
    rate += rates[miner] as number
    power += (rates[miner] as number) * (difficulties[miner] as number)
  }
  tally.blocks += 1
  tally.hashes += power / rate
  tally.steadyBlocks += steadyRate / rate
  tally.steadyHashes += steadyPower / rate
  return power
}

function hopperGainOf({ blocks, hashes, steadyBlocks, steadyHashes }: Tally): number {
  if (steadyHashes >= hashes) return 0
  return (1 - steadyBlocks / blocks) / (1 - steadyHashes / hashes) - 1
}

/** A batch may be shorter than one oscillation, so the figure of a single batch would be biased. */
function jackknife(tallies: readonly Tally[], figureOf: (all: Tally) => number): Measured {
  const figureWithout = (left: Tally | undefined) => {
    const all = emptyTally()
    for (const tally of tallies.filter((one) => one !== left))
      for (const key of Object.keys(all) as (keyof Tally)[]) all[key] += tally[key]
    return figureOf(all)
  }
  const value = figureWithout(undefined)
  const spread = mean(tallies.map((left) => (tallies.length - 1) * figureWithout(left)))
  return { value, margin: (spread.high as number) - spread.value }
}
