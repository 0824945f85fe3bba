import type { ChainParameters } from './chain-parameters.ts'
import { checkTargetRange, meetsTarget, targetText } from './difficulty.ts'
import type { BlockHeader } from './header.ts'
import type { HeaderHistory } from './header-history.ts'
import { medianTimePast } from './median-time.ts'
import { checkDifficultyWithin, reachesPeriod } from './partial-period.ts'
import { checkDifficulty, requiredBits } from './retarget.ts'
import { type RuleViolation, violation } from './rule-violation.ts'

/**
 * The context-free header rules: the target is in range, and the hash meets it. If the host verifies
 * proof of work (`ChainParameters.proofOfWork`), the caller must ask it too.
 */
export function checkHeader(
  header: BlockHeader,
  parameters: ChainParameters,
): RuleViolation | undefined {
  const range = checkTargetRange(header.bits, parameters.limit)
  if (range !== undefined) return range
  if (parameters.proofOfWork === 'host' || meetsTarget(header.id, header.bits)) return undefined
  return violation(
    'proof-of-work',
    `the hash ${header.id} is above its target ${targetText(header.bits)}`,
  )
}

/**
 * The contextual header rules. The caller found the parent by its hash, so the link is not checked
 * again.
 * @param history the branch up to the parent
 * @param height the height of the header itself
 * @param nowSeconds the local clock; infinity accepts any future time
 */
export function checkHeaderInContext(
  header: { readonly version: number; readonly time: number; readonly bits: number },
  history: HeaderHistory,
  height: number,
  parameters: ChainParameters,
  nowSeconds: number,
): RuleViolation | undefined {
  const { version, time, bits } = header
  return (
    (reachesPeriod(history, height, parameters)
      ? checkDifficulty(bits, requiredBits(history, height, time, parameters), height)
      : checkDifficultyWithin(bits, history, height, time, parameters)) ??
    checkMedianTime(time, medianTimePast(history, height - 1), height) ??
    checkTimewarp(time, history, height, parameters) ??
    checkFuture(time, height, parameters, nowSeconds) ??
    checkVersion(version, height, parameters)
  )
}

export function checkMedianTime(
  time: number,
  median: number,
  height: number,
): RuleViolation | undefined {
  if (time > median) return undefined
  return violation(
    'median-time',
    `block ${height} has time ${time}, but must be later than ${median}, the median of those before it`,
  )
}

/**
 * The earliest timestamp that BIP94 allows for the first block of a period, after a block at
 * `previousTime`. It is 0 for any other block or chain.
 */
export function earliestOfPeriod(
  previousTime: number,
  height: number,
  { timewarpGraceSeconds, retargetInterval }: ChainParameters,
): number {
  if (timewarpGraceSeconds === undefined || height % retargetInterval !== 0) return 0
  return previousTime - timewarpGraceSeconds
}

export function checkTimewarp(
  time: number,
  history: HeaderHistory,
  height: number,
  parameters: ChainParameters,
): RuleViolation | undefined {
  const earliest = earliestOfPeriod(history.timeAt(height - 1), height, parameters)
  if (time >= earliest) return undefined
  return violation(
    'timewarp',
    `block ${height} begins a period at time ${time}, but the earliest allowed time is ${earliest}`,
  )
}

export function checkFuture(
  time: number,
  height: number,
  parameters: ChainParameters,
  nowSeconds: number,
): RuleViolation | undefined {
  const latest = nowSeconds + parameters.futureLimitSeconds
  if (time <= latest) return undefined
  return violation(
    'future-time',
    `block ${height} has time ${time}, later than ${latest}, the clock and ${parameters.futureLimitSeconds} s`,
  )
}

export function checkVersion(
  version: number,
  height: number,
  parameters: ChainParameters,
): RuleViolation | undefined {
  const { bip34, bip66, bip65 } = parameters.activation
  const minVersion = height >= bip65 ? 4 : height >= bip66 ? 3 : height >= bip34 ? 2 : undefined
  if (minVersion === undefined || version >= minVersion) return undefined
  return violation(
    'header-version',
    `block ${height} has version ${version}, but must have ${minVersion} or more`,
    `bad-version(0x${(version >>> 0).toString(16).padStart(8, '0')})`,
  )
}
