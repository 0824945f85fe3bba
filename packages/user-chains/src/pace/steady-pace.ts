import type { Random } from '@quorate/protocol-api'
import { Budget, budgets } from '../budget.ts'
import { steadyMiners } from '../miner-group.ts'
import { RuleError, type Rules } from '../rules.ts'
import { HonestChain } from './honest-chain.ts'
import { lostPace, maxPaceFactor, paceWindowBlocks } from './pace-limit.ts'

/** Ten of Bitcoin's periods. The first half is for the difficulty to settle, and the second is measured. */
const steadyBlocks = 20_160
/** A mean interval that is off by more than this factor deserves a remark. */
export const maxKeptFactor = 1.5
/** An inverted retarget doubles its error each time, and may need this many to lose the pace. With fewer, the run is doubled. */
const minRetargets = 20
/** A chain that is off by this factor in one run may be off tenfold in another. */
const startUpFactor = 4

/** A point in the growth of a chain, in true time. */
interface ChainMoment {
  readonly height: number
  readonly atMs: number
}

/** The lowest and the highest difficulty of some blocks. */
export interface DifficultyRange {
  readonly min: number
  readonly max: number
}

/** How a chain runs if all miners are honest, and their hash power does not change. */
export interface SteadyPace {
  /** `off`: the mean interval misses the target by a factor of more than 1.5. `lost`: 100 blocks miss it tenfold. */
  readonly outcome: 'kept' | 'off' | 'lost'
  /** The blocks that were mined: 20,160 unless the rules are costly, retarget rarely or lose the pace. */
  readonly blocks: number
  /** In true time, over the second half of the blocks. */
  readonly meanIntervalMs: number
  readonly targetIntervalMs: number
  /** Over the same blocks. */
  readonly difficulty: DifficultyRange & { readonly mean: number }
  /** Where the pace was first lost. Null unless the outcome is `lost`. */
  readonly lost: (ChainMoment & { readonly direction: 'slow' | 'fast' }) | null
  /** If the chain begins far from its target and then settles: its pace is not judged until either is reached. */
  readonly startUp: ChainMoment | null
}

/**
 * @param hashShares by node
 * @throws RuleError
 */
export function steadyPaceOf(
  rules: Rules,
  hashShares: readonly number[],
  random: Random,
  budget = new Budget(budgets.steadyPace),
): SteadyPace {
  const { intervalMs } = rules
  const { head, foundMs } = grownChain(rules, hashShares, random, budget)
  const measured = Math.ceil(head.height / 2)
  const halfHeight = head.height - measured
  const range = difficultyRangeOf(head.latest(measured))
  // A constant difficulty has an exact mean interval, and the sample would be off by a percent.
  const isConstant = range.min === range.max && !rules.hasReadMaker && !rules.hasReadTimestamp
  const tookMs = (foundMs[head.height] as number) - (foundMs[halfHeight] as number)
  const meanIntervalMs = isConstant ? range.min * intervalMs : tookMs / measured
  const figures = {
    blocks: head.height,
    meanIntervalMs,
    targetIntervalMs: intervalMs,
    difficulty: { ...range, mean: (head.work - head.ancestor(measured).work) / measured },
  }
  const startUpHeight = startUpHeightOf(foundMs, intervalMs, halfHeight)
  const losses = lossesOf(foundMs, intervalMs, maxPaceFactor)
  const lost = losses.find(({ height }) => height >= startUpHeight)
  if (lost) return { outcome: 'lost', ...figures, lost, startUp: null }
  const factor = Math.max(meanIntervalMs / intervalMs, intervalMs / meanIntervalMs)
  return {
    outcome: factor > maxKeptFactor ? 'off' : 'kept',
    ...figures,
    lost: null,
    startUp: startUpHeight > 0 ? startUpEndOf(foundMs, startUpHeight, intervalMs) : null,
  }
}

/**
 * The height from which the pace counts, if the chain is off from its first blocks and then settles. Otherwise 0: a
 * chain that has once kept its pace has no excuse for losing it.
 */
function startUpHeightOf(
  foundMs: readonly number[],
  intervalMs: number,
  halfHeight: number,
): number {
  const endAfter = (factor: number) => {
    let end = 0
    for (const { height } of lossesOf(foundMs, intervalMs, factor)) {
      if (height > Math.max(end, paceWindowBlocks)) break
      if (height >= halfHeight) return undefined
      // Another run may take longer to settle.
      end = 2 * height + paceWindowBlocks
    }
    return end
  }
  return endAfter(startUpFactor) ?? endAfter(maxPaceFactor) ?? 0
}

export function difficultyRangeOf(blocks: readonly { difficulty: number }[]): DifficultyRange {
  let [min, max] = [Number.POSITIVE_INFINITY, 0]
  for (const { difficulty } of blocks) {
    min = Math.min(min, difficulty)
    max = Math.max(max, difficulty)
  }
  return { min, max }
}

/** How long a run must last to show a lost pace, with room for another seed. A violation ends the run anyway. */
export function timeToShowMs({ lost, targetIntervalMs }: SteadyPace): number {
  const slowWindowMs = maxPaceFactor * paceWindowBlocks * targetIntervalMs
  return (Math.ceil((4 * (lost?.atMs ?? 0)) / slowWindowMs) + 2) * slowWindowMs
}

function grownChain(
  rules: Rules,
  hashShares: readonly number[],
  random: Random,
  budget: Budget,
): HonestChain {
  const chain = new HonestChain(rules, random)
  const miners = steadyMiners(hashShares)
  const growTo = (height: number) => {
    while (chain.head.height < height && !chain.hasRunAway && !budget.isSpent) chain.mine(miners)
  }
  try {
    growTo(steadyBlocks)
    if (!chain.hasRunAway && hasFewRetargets(chain)) growTo(2 * steadyBlocks)
  } catch (error) {
    // A rule may well fail once the pace is lost, for example by dividing by an interval of 0.
    const last = lossesOf(chain.foundMs, rules.intervalMs, maxPaceFactor).at(-1)
    if (!(error instanceof RuleError && last && last.height >= chain.head.height - 1)) throw error
  }
  return chain
}

function hasFewRetargets({ head }: HonestChain): boolean {
  const retargets = head
    .latest(head.height)
    .filter((one) => one.difficulty !== one.parent.difficulty)
  return retargets.length > 0 && retargets.length < minRetargets
}

/** Each height at which the chain is off by the factor, while it waits for the next block. */
function lossesOf(foundMs: readonly number[], intervalMs: number, factor: number) {
  const losses: NonNullable<SteadyPace['lost']>[] = []
  const scale = factor / maxPaceFactor
  let height = 0
  const behindMs = (steps: number) => foundMs[height - steps] as number
  for (; height < foundMs.length; height += 1) {
    const atMs = behindMs(0)
    const nextMs = foundMs[height + 1] ?? atMs
    if (lostPace(height, behindMs, atMs, intervalMs / scale) === 'fast')
      losses.push({ direction: 'fast', height, atMs })
    else if (lostPace(height, behindMs, nextMs, intervalMs * scale) === 'slow') {
      const startMs = behindMs(Math.min(height, paceWindowBlocks))
      const dueMs = startMs + factor * paceWindowBlocks * intervalMs
      losses.push({ direction: 'slow', height, atMs: Math.max(atMs, dueMs) })
    }
  }
  return losses
}

/** The time is for a chain that an attacker stops before this height. A single slow block varies much by chance. */
function startUpEndOf(foundMs: readonly number[], height: number, intervalMs: number): ChainMoment {
  const atMs = foundMs[Math.min(height, foundMs.length - 1)] as number
  return { height, atMs: maxPaceFactor * Math.max(atMs, height * intervalMs) }
}
