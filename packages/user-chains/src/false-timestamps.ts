import type { LinkedBlock } from './block.ts'
import type { MakerView, MiningPolicy } from './declaration.ts'
import type { Rules } from './rules.ts'

/** The values of the parameter `attackTimestamps`. */
export const timestampLies = {
  earliest: 1,
  latest: 2,
  timeWarp: 3,
  inTurn: 4,
  once: 5,
  pattern: 6,
  longTimeWarp: 7,
} as const

/** The digits of the parameter `attackPattern`. Each gives the timestamp of one block of a cycle. */
export const patternDigits = {
  earliest: 1,
  afterParent: 2,
  clock: 3,
  stepAhead: 4,
  stepBack: 5,
  latest: 6,
} as const
/** A number with more digits would be rounded. */
export const maxPatternLength = 15

/** The parameters of the attack `cheating` that choose its timestamps. */
interface TimestampChoices {
  readonly attackTimestamps: number
  readonly attackMaxLie: number
  readonly attackPattern: number
  readonly attackStep: number
  readonly attackRepeat: number
  readonly attackPeriod: number
  readonly attackPhase: number
  readonly attackWarpPeriods: number
}

/** The attacker asks for the time of the genesis block, and gets the earliest valid timestamp. */
const heldBackMs = 0
/** If one timestamp in three is late, the median of the latest timestamps is still held back. */
const turnBlocks = 3

/** The timestamps that the built-in attacker asks for. It gets the nearest valid ones. */
export function falseTimestamps(rules: Rules, choices: TimestampChoices): MiningPolicy['timeMs'] {
  const lieMs = choices.attackMaxLie * rules.intervalMs
  switch (choices.attackTimestamps) {
    case timestampLies.earliest:
      return (_, { nowMs }) => nowMs - lieMs
    case timestampLies.latest:
      return (_, { nowMs }) => nowMs + lieMs
    case timestampLies.timeWarp:
      return (parent, view) =>
        lowersDifficulty(rules, parent as LinkedBlock, view) ? view.nowMs + lieMs : heldBackMs
    case timestampLies.inTurn:
      return ({ height }, { nowMs }) => (height % turnBlocks === 0 ? nowMs + lieMs : heldBackMs)
    case timestampLies.once:
      // If timestamps must increase, the chain's clock then stands still until the true time has caught up.
      return ({ timeMs }, { nowMs }) => (timeMs > nowMs + rules.intervalMs ? nowMs : nowMs + lieMs)
    case timestampLies.pattern:
      return patternTimestamps(choices, rules.intervalMs)
    case timestampLies.longTimeWarp:
      return longTimeWarp(choices)
    default:
      return undefined
  }
}

/**
 * Holds the timestamps back, and moves the ends of successive periods towards the true time in equal steps. Each step
 * lowers the difficulty. The jump back raises it only once, and no further than the rule's limit for one retarget.
 */
function longTimeWarp(choices: TimestampChoices): MiningPolicy['timeMs'] {
  const { attackRepeat: lateBlocks, attackPhase: phase, attackWarpPeriods: periods } = choices
  const period = Math.max(1, choices.attackPeriod)
  return (parent, { nowMs }) => {
    const blocks = parent.height + 1 + period - (phase % period)
    const [position, step] = [blocks % period, Math.floor(blocks / period) % periods]
    if (position >= lateBlocks || step === 0) return heldBackMs
    const earlyMs = parent.ancestor(position).timeMs
    return earlyMs + ((nowMs - earlyMs) * step) / (periods - 1)
  }
}

function patternTimestamps(choices: TimestampChoices, intervalMs: number): MiningPolicy['timeMs'] {
  const digits = Array.from(String(choices.attackPattern), Number)
  const [lieMs, stepMs] = [choices.attackMaxLie * intervalMs, choices.attackStep * intervalMs]
  const { attackRepeat: repeat, attackPeriod: period, attackPhase: phase } = choices
  const indexAt = (height: number) => {
    if (period === 0) return Math.floor((height - 1) / repeat) % digits.length
    const position = (height + period - (phase % period)) % period
    return Math.min(Math.floor(position / repeat), digits.length - 1)
  }
  return ({ height, timeMs }, { nowMs }) => {
    switch (digits[indexAt(height + 1)]) {
      case patternDigits.earliest:
        return heldBackMs
      case patternDigits.afterParent:
        return timeMs + 1
      case patternDigits.clock:
        return nowMs
      case patternDigits.stepAhead:
        return timeMs + stepMs
      case patternDigits.stepBack:
        return timeMs - stepMs
      case patternDigits.latest:
        return nowMs + lieMs
      default:
        throw new RangeError(
          `attackPattern is ${choices.attackPattern}, but its digits must be 1 to 6`,
        )
    }
  }
}

/** Whether a later timestamp in the next block makes the block after it easier. In Bitcoin, that is so at a period's end. */
function lowersDifficulty(rules: Rules, parent: LinkedBlock, { maker, nowMs }: MakerView): boolean {
  const difficultyAfter = (timeMs: number) => {
    const block = rules.newBlock(parent, maker, timeMs, 0.5)
    return rules.newBlock(block, maker, timeMs + rules.intervalMs, 0.5).difficulty
  }
  const earlyMs = parent.timeMs + 1
  return difficultyAfter(Math.max(nowMs, earlyMs)) < difficultyAfter(earlyMs)
}
