import { ln } from '@quorate/primitives/exact-math'
import type { Random } from '@quorate/protocol-api'

// A block's effort is its number of hashes, divided by their expected number. It is exponentially distributed. These
// efforts have the same distribution, but far less noise than independent ones.

const goldenRatio = 0.618_033_988_749_894_9

/** A fixed sequence in which any few consecutive efforts are spread evenly over the distribution. */
export function evenEffortAt(index: number): number {
  return -ln(((index + 1) * goldenRatio) % 1)
}

/** One effort from each of `count` equally likely ranges, in a random order. Their mean is exactly 1. */
export function stratifiedEfforts(count: number, random: Random): number[] {
  // The highest range is unbounded and would cause most of the noise, so it gets its mean.
  const efforts = [1 + ln(count)]
  for (let rank = 1; rank < count; rank += 1) efforts.push(-ln((rank + random.next()) / count))
  const mean = efforts.reduce((sum, effort) => sum + effort, 0) / count
  return random.shuffle(efforts.map((effort) => effort / mean))
}
