import type { ChainParameters } from './chain-parameters.ts'
import { decodeCompact, encodeCompact, showBits } from './difficulty.ts'
import type { HeaderHistory } from './header-history.ts'
import { checkDifficulty, maxAdjustmentFactor, regularBits, requiredBits } from './retarget.ts'
import { type RuleViolation, violation } from './rule-violation.ts'

/**
 * Checks the difficulty when the history begins in the middle of a retarget period. The difficulty must
 * stay constant within the period, and change by at most a factor of four at its end
 * (PermittedDifficultyTransition in Bitcoin Core). After that it can be checked exactly.
 */

/** Does the history reach back to the first header of the period before the one at this height? */
export function reachesPeriod(
  { firstHeight }: HeaderHistory,
  height: number,
  { retargets, retargetInterval }: ChainParameters,
): boolean {
  const parent = height - 1
  return !retargets || firstHeight <= parent - (parent % retargetInterval)
}

/** Checks the difficulty at `height` as far as a partial history allows. */
export function checkDifficultyWithin(
  bits: number,
  history: HeaderHistory,
  height: number,
  time: number,
  parameters: ChainParameters,
): RuleViolation | undefined {
  const { limitBits, minimumDifficultyGapSeconds: gap, retargetsFromFirst } = parameters
  const regular = regularBits(history, height - 1, parameters)
  // On a test network a minimum-difficulty block may hide the regular target.
  const isHidden = gap !== undefined && regular === limitBits
  if (height % parameters.retargetInterval === 0) {
    if (!retargetsFromFirst) return checkStep(bits, history.bitsAt(height - 1), height, parameters)
    return isHidden ? undefined : checkStep(bits, regular, height, parameters)
  }
  const isAfterGap = gap !== undefined && time > history.timeAt(height - 1) + gap
  if (isHidden && !isAfterGap) return undefined
  return checkDifficulty(bits, requiredBits(history, height, time, parameters), height)
}

function checkStep(
  bits: number,
  before: number,
  height: number,
  { limit }: ChainParameters,
): RuleViolation | undefined {
  const factor = BigInt(maxAdjustmentFactor)
  const { value } = decodeCompact(before)
  const easiest = value * factor > limit ? limit : value * factor
  const lowest = encodeCompact(value / factor)
  const highest = encodeCompact(easiest)
  const target = decodeCompact(bits).value
  if (target >= decodeCompact(lowest).value && target <= decodeCompact(highest).value) {
    return undefined
  }
  return violation(
    'difficulty',
    `block ${height} has nBits ${showBits(bits)}, but must have ${showBits(lowest)} to ${showBits(highest)}`,
  )
}
