import { Random } from '@quorate/protocol-api'
import type { Budget } from '../budget.ts'
import { steadyMiners } from '../miner-group.ts'
import type { Rules } from '../rules.ts'
import { evenEffortAt } from './efforts.ts'
import { HonestChain } from './honest-chain.ts'
import { difficultyRangeOf } from './steady-pace.ts'

/** Longer than the windows of real chains, so that the hash power drops in the steady state. */
const steadyBlocks = 5_040
/** The difficulty is followed for twice as many blocks each time, until it has settled within the first quarter. */
const minFollowedBlocks = 1_260
/** Twenty of Bitcoin's periods. A rule must then have settled within the first half. */
const maxFollowedBlocks = 40_320
/** So many retargets show whether the difficulty still changes. */
const minRetargets = 8
/** What is left of the hash power. Withholding wastes about as much. */
const remainingPower = 0.6
/** A rule may ignore a small change of the hash power, or never lower its difficulty. */
const largeChanges = [0.1, 4]
/** The difficulty has settled once it stays within this share of its final range. */
const settledTolerance = 0.003
/** The same if the waits are uneven, which leaves some noise in each retarget. */
const unevenTolerance = 0.015
/** The same for a young chain, whose waits are not quite even. */
const startUpTolerance = 0.1
/** If the work of the last two quarters differs by more than this share, the difficulty is still drifting. */
const maxDrift = 0.02

/** The schedule of a rule that changes the difficulty once per period. */
export interface Retargets {
  readonly periodBlocks: number
  /** The height of the last block of some period. */
  readonly height: number
}

/** How long a chain takes to reach its steady state. */
export interface Settling {
  /** The blocks after a change of the hash power. 0 if the difficulty does not react, and null if it did not settle. */
  readonly settlingBlocks: number | null
  /** The blocks for which the difficulty was followed after that change. */
  readonly followedBlocks: number
  /** The blocks from the genesis block until the difficulty has begun to change, and is near its steady value. */
  readonly startUpBlocks: number
  /** Null unless the difficulty has changed at regular heights, and not after every block. */
  readonly retargets: Retargets | null
}

/** The unit in which attacks are measured: the retarget period, or else the blocks that the difficulty takes to settle. */
export function periodOf({ retargets, settlingBlocks, followedBlocks }: Settling): number {
  return retargets?.periodBlocks ?? settlingBlocks ?? followedBlocks
}

/**
 * Grows a chain to its steady state, removes some of its hash power, and follows the difficulty. Each block then comes
 * after exactly its expected time, so there is no noise to see through. A rule that reads the block's timestamp reacts
 * to the spread of the waits as well, so it gets a fixed sequence of short and long ones.
 * @throws RuleError
 */
export function settlingOf(rules: Rules, budget: Budget): Settling {
  const first = settlingAfter(remainingPower, rules, budget)
  if (first.settlingBlocks !== 0 || !rules.declared.difficulty) return first
  for (const hashPower of largeChanges) {
    const settling = settlingAfter(hashPower, rules, budget)
    if (settling.settlingBlocks) return settling
  }
  return first
}

function settlingAfter(hashPower: number, rules: Rules, budget: Budget): Settling {
  const chain = new HonestChain(rules, new Random(1))
  const maker = Math.min(1, rules.nodes - 1)
  const { periodBlocks, startUpBlocks, retargets } = growToRetarget(
    chain,
    maker,
    budget.part(1 / 2),
  )
  const miners = steadyMiners([hashPower], maker)
  const dropHeight = chain.head.height
  const followed = () => chain.head.height - dropHeight
  // A rule that has not changed the difficulty so far may still have a very long period.
  let blocks = Math.max(minFollowedBlocks, minRetargets * (periodBlocks ?? maxFollowedBlocks))
  for (; ; blocks *= 2) {
    while (followed() < Math.min(blocks, maxFollowedBlocks) && !budget.isSpent && !chain.hasRunAway)
      chain.mine(miners, rules.hasReadTimestamp ? evenEffortAt(chain.head.height) : 1)
    const followedBlocks = followed()
    const isOff = chain.hasRunAway || isDrifting(chain, followedBlocks)
    const tolerance = rules.hasReadTimestamp ? unevenTolerance : settledTolerance
    const settlingBlocks = isOff ? null : blocksUntilSteady(chain, followedBlocks, tolerance)
    const isLast = followedBlocks >= maxFollowedBlocks || budget.isSpent || chain.hasRunAway
    if (!isLast && (settlingBlocks === null || settlingBlocks > followedBlocks / 4)) continue
    // A long period, or a rule that ignores small changes, shows its retargets only now.
    const schedule = retargets ?? scheduleOf(retargetHeights(chain).filter((height) => height > 0))
    return { settlingBlocks, followedBlocks, retargets: schedule, startUpBlocks }
  }
}

/**
 * Mines until the next block is the first of a retarget period, so that the result does not depend on where in a
 * period the hash power drops. The waits are slightly uneven, which makes each retarget change the difficulty.
 */
function growToRetarget(chain: HonestChain, maker: number, budget: Budget) {
  const miners = steadyMiners([1], maker)
  const retargets: number[] = []
  const isDone = () =>
    chain.head.height >= (retargets.at(-1) === chain.head.height ? 1 : 2) * steadyBlocks
  while (!isDone() && !budget.isSpent && !chain.hasRunAway) {
    chain.mine(miners, evenEffortAt(chain.head.height))
    chain.miners.rateAt(chain.nowMs)
    if (chain.miners.difficulties[0] !== chain.head.difficulty) retargets.push(chain.head.height)
  }
  const { height } = chain.head
  const [first] = retargets
  return {
    retargets: scheduleOf(retargets),
    startUpBlocks: Math.max(first ?? 0, blocksUntilSteady(chain, height, startUpTolerance)),
    periodBlocks: first === undefined ? undefined : Math.ceil(height / retargets.length),
  }
}

/** The heights of the blocks after which the difficulty has changed. */
function retargetHeights({ head }: HonestChain): number[] {
  const changed = head.latest(head.height).filter((one) => one.difficulty !== one.parent.difficulty)
  return changed.map(({ height }) => height - 1).reverse()
}

/** The first change may be the one from the genesis block's difficulty, so it need not be on the schedule. */
function scheduleOf(heights: readonly number[]): Retargets | null {
  const [before = 0, last = 0] = heights.slice(-2)
  const isRegular =
    last - before > 1 && heights.slice(1).every((one) => (last - one) % (last - before) === 0)
  return isRegular ? { periodBlocks: last - before, height: last } : null
}

function isDrifting({ head }: HonestChain, blocks: number): boolean {
  const quarter = Math.floor(blocks / 4)
  const [middle, first] = [head.ancestor(quarter), head.ancestor(2 * quarter)]
  return !(Math.abs((head.work - middle.work) / (middle.work - first.work) - 1) <= maxDrift)
}

/** How many of the latest blocks it took the difficulty to reach the range of their second half. */
function blocksUntilSteady({ head }: HonestChain, blocks: number, tolerance: number): number {
  const all = head.latest(blocks).reverse()
  // A rule that adjusts in steps ends in a cycle, not at one value.
  const { min, max } = difficultyRangeOf(all.slice(all.length >> 1))
  const [low, high] = [min / (1 + tolerance), max * (1 + tolerance)]
  return all.findLastIndex(({ difficulty }) => difficulty < low || difficulty > high) + 1
}
