import type { Random } from 'quorate'
import { type Attacker, attackedRun, combined } from './attacked-run.ts'
import { chainProperties } from './chain-failures.ts'
import { randomTimestamps } from './random-timestamps.ts'
import { noWithholding, randomWithholding } from './random-withholding.ts'
import { isPositive, mean, sampleCount } from './significance.ts'
import type { LoadedSubject } from './subject.ts'

/** An attacker whose share of the rewards was significantly above its share of the hash power. */
export interface PayingAttack {
  readonly attacker: Attacker
  readonly rewardShare: number
}

/** Runs `count` random attackers with a minority of the hash power, and returns those that gained. */
export function payingAttacks(
  subject: LoadedSubject,
  count: number,
  random: Random,
): PayingAttack[] {
  return Array.from({ length: count }).flatMap((_, index) => {
    const stream = random.split(index)
    const attacker = randomAttacker(stream)
    const gains = gainsOf(subject, attacker, stream)
    return isPositive(gains) ? [{ attacker, rewardShare: attacker.hashShare + mean(gains) }] : []
  })
}

function randomAttacker(random: Random): Attacker {
  const withholding = random.bernoulli(0.85) ? randomWithholding(random) : noWithholding
  const lies = withholding === noWithholding || random.bernoulli(0.6)
  const timestamps = lies ? [randomTimestamps(random)] : []
  return { ...combined(withholding, ...timestamps), hashShare: (10 + random.below(31)) / 100 }
}

/** A mean gain below this has little chance of becoming significant. */
const minGain = 0.01

/**
 * The attacker's gain in independent runs. Most attackers gain nothing, so their runs stop early. That can hide a gain,
 * but cannot make one significant.
 */
function gainsOf(subject: LoadedSubject, attacker: Attacker, random: Random): number[] {
  const until = 1_000 + 2 * subject.windowBlocks
  const gains: number[] = []
  do {
    const run = { seed: random.below(2 ** 30), until, properties: chainProperties }
    const { properties, chain } = attackedRun(subject, attacker, run).complete().report(0)
    // The report's thresholds leave out the strategies that break the chain.
    if (properties.some(({ witness }) => witness)) return []
    gains.push((chain?.rewardShares?.[0] ?? 0) - attacker.hashShare)
  } while (gains.length < sampleCount && mean(gains) >= minGain)
  return gains
}
