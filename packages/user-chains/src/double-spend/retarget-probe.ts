import { LinkedBlock } from '../block.ts'
import type { Retargets } from '../pace/settling.ts'
import { RuleError, type Rules } from '../rules.ts'

/** A retarget may read a block that lags this far, and the median of a few blocks. More late blocks would move the median time. */
const [maxLagBlocks, maxLateBlocks] = [300, 5]
/** A rule may ignore a period that took only twice its target time. */
const latePeriods = 2
/** More late blocks, or a greater lag, must lower the difficulty by this further factor. */
const minGain = 1.02

/** Consecutive blocks of each retarget period. */
export interface LateBlocks {
  /** The height of the first of them, modulo the period. */
  readonly phase: number
  readonly count: number
}

/**
 * Finds the blocks whose timestamps a retarget reads as the end of its period, by dating them late in an even chain.
 * @returns undefined if no late timestamp lowers the difficulty
 */
export function lateBlocksOf(
  rules: Rules,
  { periodBlocks, height }: Retargets,
): LateBlocks | undefined {
  const extended = (from: LinkedBlock, isLate: (height: number) => boolean) => {
    let block = from
    while (block.height < height) {
      const intervals =
        block.height + 1 + (isLate(block.height + 1) ? latePeriods * periodBlocks : 0)
      block = new LinkedBlock(block, 0, intervals * rules.intervalMs, 1, 0.5)
    }
    return block
  }
  const even = extended(LinkedBlock.genesis(undefined), () => false)
  let best: LateBlocks | undefined
  let least = difficultyAfter(rules, even)
  for (let count = 1; count <= maxLateBlocks; count += 1)
    for (let lag = 0; lag <= maxLagBlocks && lag + count < periodBlocks; lag += 1) {
      const first = height - lag - count + 1
      const late = extended(even.ancestor(lag + count), (one) => one < first + count)
      const difficulty = difficultyAfter(rules, late)
      if (!(difficulty * minGain < least)) continue
      least = difficulty
      best = { phase: first % periodBlocks, count }
    }
  return best
}

function difficultyAfter(rules: Rules, parent: LinkedBlock): number {
  try {
    return rules.difficulty(parent, 0, (parent.height + 1) * rules.intervalMs)
  } catch (error) {
    // These timestamps need not be valid.
    if (error instanceof RuleError) return Number.NaN
    throw error
  }
}
