import { memoized } from '@quorate/primitives/testing/memoized'
import { scaled } from '@quorate/primitives/testing/scaled'
import { campaignScenario, Experiment, planOf } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'

/** Random settings, faults and membership changes from a seed, after which the faults end. */
const chaos = memoized((seed: number, passing: string = 'reference') => {
  const plan = planOf({ ...campaignScenario('raft', seed), membershipChanges: true, passing })
  return new Experiment(plan, { verifyFold: true }).complete().report(0)
})

const seeds = Array.from({ length: scaled(15) }, (_, i) => i + 1)

describe('under chaos, Raft', () => {
  test('keeps every property, and makes progress once the faults end', () => {
    for (const seed of seeds) {
      const { verdict, properties } = chaos(seed)
      const broken = properties.filter(({ held }) => !held)
      expect({ seed, verdict, broken }).toEqual({ seed, verdict: 'held', broken: [] })
    }
  })

  test('behaves the same whether messages pass by reference, frozen or encoded', () => {
    for (const seed of seeds.slice(0, scaled(3))) {
      const { traceHash } = chaos(seed)
      expect(chaos(seed, 'frozen').traceHash).toBe(traceHash)
      expect(chaos(seed, 'encoded').traceHash).toBe(traceHash)
    }
  })
})
