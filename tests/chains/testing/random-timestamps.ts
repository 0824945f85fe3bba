import { type Block, type ChainView, Random } from 'quorate'
import type { DescribedPolicy } from './attacked-run.ts'

/** One way to choose a timestamp. */
interface Stamp {
  timeMs(parent: Block, view: ChainView): number
  readonly description: string
}

/** Which of two stamps a block gets. */
interface Pattern {
  isLate(parent: Block): boolean
  readonly description: string
}

/** Quorate moves an invalid timestamp to the nearest valid one, so these two reach the limits of `valid`. */
const earliest: Stamp = { timeMs: () => 0, description: 'earliest' }
const latest: Stamp = {
  timeMs: (_, { nowMs, parameters }) => nowMs + 1_000 * (parameters.intervalMs as number),
  description: 'latest',
}

const maxOffsetIntervals = 16
const maxPeriodBlocks = 16

/** A policy that gives some blocks an early timestamp, and the other blocks a late one. */
export function randomTimestamps(random: Random): DescribedPolicy {
  const early = random.bernoulli(0.85) ? earliest : offsetStamp(random, -1)
  const late = random.bernoulli(0.35) ? latest : offsetStamp(random, 1)
  const pattern = random.bernoulli(0.85) ? periodicPattern(random) : irregularPattern(random)
  return {
    policy: {
      timeMs: (parent, view) => (pattern.isLate(parent) ? late : early).timeMs(parent, view),
    },
    description: `timestamps are ${late.description} ${pattern.description}, otherwise ${early.description}`,
  }
}

function offsetStamp(random: Random, sign: 1 | -1): Stamp {
  const intervals = sign * random.below(maxOffsetIntervals + 1)
  const isFromParent = random.bernoulli(0.75)
  return {
    timeMs: (parent, { nowMs, parameters }) =>
      (isFromParent ? parent.timeMs : nowMs) + intervals * (parameters.intervalMs as number),
    description: `${intervals} intervals from the ${isFromParent ? 'parent' : 'clock'}`,
  }
}

function periodicPattern(random: Random): Pattern {
  const period = 1 + random.below(maxPeriodBlocks)
  // Under a rule about the median time, early timestamps remain valid only while most timestamps are early.
  const count = random.bernoulli(0.85)
    ? 1 + random.below(Math.ceil(period / 2))
    : random.below(period + 1)
  const first = random.below(period)
  const isConsecutive = random.bernoulli(0.6)
  const slots = Array.from({ length: count }, (_, index) =>
    isConsecutive ? (first + index) % period : random.below(period),
  )
  const late = [...new Set(slots)].sort((a, b) => a - b)
  return {
    isLate: ({ height }) => late.includes((height + 1) % period),
    description: `at heights [${late.join(', ')}] modulo ${period}`,
  }
}

function irregularPattern(random: Random): Pattern {
  const percent = 1 + random.below(70)
  const seed = random.below(2 ** 30)
  return {
    // A policy is asked many times about one block, and must always give the same answer.
    isLate: ({ height }) => new Random(seed + height).bernoulli(percent / 100),
    description: `at a random ${percent}% of the heights`,
  }
}
