import type { Random } from 'quorate'
import type { ChainViolation } from 'quorate/engines'
import { type Attacker, attackedRun, combined, type DescribedPolicy } from './attacked-run.ts'
import { randomTimestamps } from './random-timestamps.ts'
import { noWithholding, ownBlocksOnly, randomWithholding } from './random-withholding.ts'
import { leastSoloDifficulty } from './solo-mining.ts'
import type { LoadedSubject } from './subject.ts'

/** A run in which an attacker broke the chain. */
export interface ChainFailure {
  readonly attacker: Attacker
  readonly failure: ChainViolation['failure']
  readonly message: string
}

/** The properties of a run that the report's `violations` stand for. */
export const chainProperties = ['pace', 'chain growth', 'convergence', 'assertion']

/** For each time warp that is run, this many patterns of timestamps are drawn. */
const patternsPerWarp = 40

/** Runs `count` random attackers, and returns the failures that the manual counts as violations. */
export function chainFailures(
  subject: LoadedSubject,
  count: number,
  random: Random,
): ChainFailure[] {
  // A time warp lowers the difficulty a little with each window.
  const until = 400 + 5 * subject.windowBlocks
  const warps = likelyTimeWarps(subject, Math.ceil(count / 4), until, random)
  const others = Array.from({ length: count - warps.length }, () => randomAttacker(random))
  return [...warps, ...others].flatMap((attacker, seed) => {
    const run = attackedRun(subject, attacker, { seed, until, properties: chainProperties })
    return run
      .complete()
      .report(0)
      .properties.flatMap(({ name, witness }) => {
        if (!witness) return []
        const failure = failureOf(name, witness.message)
        // A majority can slow, stop or split any chain.
        if (attacker.hashShare >= 0.5 && failure !== 'fast') return []
        return [{ attacker, failure, message: witness.message }]
      })
  })
}

/** Majorities with those of many random patterns under which the difficulty falls most. */
function likelyTimeWarps(
  subject: LoadedSubject,
  count: number,
  blocks: number,
  random: Random,
): Attacker[] {
  const { rules, parameterValues } = subject
  return Array.from({ length: patternsPerWarp * count }, () => randomTimestamps(random))
    .map((timestamps) => ({
      timestamps,
      difficulty: leastSoloDifficulty(rules, parameterValues, timestamps.policy, blocks),
    }))
    .sort((left, right) => left.difficulty - right.difficulty)
    .slice(0, count)
    .map(({ timestamps }) => majorityWith(timestamps, random))
}

function majorityWith(timestamps: DescribedPolicy, random: Random): Attacker {
  return { ...combined(ownBlocksOnly, timestamps), hashShare: (55 + random.below(21)) / 100 }
}

function randomAttacker(random: Random): Attacker {
  const timestamps = randomTimestamps(random)
  if (random.bernoulli(0.3)) return majorityWith(timestamps, random)
  const withholding = random.bernoulli(0.5) ? randomWithholding(random) : noWithholding
  return { ...combined(withholding, timestamps), hashShare: (5 + random.below(41)) / 100 }
}

function failureOf(property: string, message: string): ChainFailure['failure'] {
  if (property === 'pace') return message.includes('too fast') ? 'fast' : 'slow'
  if (property === 'chain growth') return 'stopped'
  return property === 'convergence' ? 'split' : 'failed rule'
}
