import type { ChainParameters } from './chain-parameters.ts'
import { decodeCompact, encodeCompact, showBits } from './difficulty.ts'
import type { HeaderHistory } from './header-history.ts'
import { type RuleViolation, violation } from './rule-violation.ts'

/**
 * The difficulty that a block must have: exactly what the times of the blocks before it require
 * (Bitcoin, section 4; GetNextWorkRequired in Bitcoin Core; BIP94 for testnet4).
 */

/** The largest factor by which one adjustment changes the difficulty, in either direction. */
export const maxAdjustmentFactor = 4

/**
 * The `nBits` of the block at `height`, whose parent is the last of `history`.
 * @param time the block's own time in seconds; matters on test networks only
 */
export function requiredBits(
  history: HeaderHistory,
  height: number,
  time: number,
  parameters: ChainParameters,
): number {
  const previousBits = history.bitsAt(height - 1)
  if (height % parameters.retargetInterval === 0) {
    if (!parameters.retargets) return previousBits
    const first = height - parameters.retargetInterval
    return retarget(
      parameters.retargetsFromFirst ? history.bitsAt(first) : previousBits,
      history.timeAt(first),
      history.timeAt(height - 1),
      parameters,
    )
  }
  const gap = parameters.minimumDifficultyGapSeconds
  if (gap === undefined || staysEasiest(parameters)) return previousBits
  if (time > history.timeAt(height - 1) + gap) return parameters.limitBits
  return regularBits(history, height - 1, parameters)
}

export function checkDifficulty(
  bits: number,
  required: number,
  height: number,
): RuleViolation | undefined {
  if (bits === required) return undefined
  return violation(
    'difficulty',
    `block ${height} has nBits ${showBits(bits)}, but must have ${showBits(required)}`,
  )
}

/** Whether every block has the easiest target, as on regtest, so that no search is needed. */
function staysEasiest({ retargets, genesis, limitBits }: ChainParameters): boolean {
  return !retargets && genesis.header.bits === limitBits
}

/**
 * The new `nBits` at the end of a period whose first and last blocks have these times. They span 2,015
 * of the 2,016 intervals: an off-by-one error from 2009 that became a consensus rule.
 */
export function retarget(
  bits: number,
  firstTime: number,
  lastTime: number,
  parameters: ChainParameters,
): number {
  const expected = parameters.retargetInterval * parameters.targetSpacingSeconds
  const min = Math.floor(expected / maxAdjustmentFactor)
  const span = Math.min(Math.max(lastTime - firstTime, min), expected * maxAdjustmentFactor)
  const target = (decodeCompact(bits).value * BigInt(span)) / BigInt(expected)
  return encodeCompact(target > parameters.limit ? parameters.limit : target)
}

/** The difficulty of the period's latest block that is not a minimum-difficulty block. */
export function regularBits(
  history: HeaderHistory,
  height: number,
  parameters: ChainParameters,
): number {
  if (history.regularBitsAt !== undefined) return history.regularBitsAt(height)
  let at = height
  while (
    at > history.firstHeight &&
    at % parameters.retargetInterval !== 0 &&
    history.bitsAt(at) === parameters.limitBits
  ) {
    at -= 1
  }
  return history.bitsAt(at)
}
