import { describe, expect, test } from 'vitest'
import { optimalSelfishMining } from './selfish-mining-policy.ts'

const model = { gamma: 0, truncation: 20, ties: 'first seen' } as const

/** Eyal and Sirer 2014, equation 8. */
function eyalSirer(a: number, gamma: number): number {
  const won = a * (1 - a) ** 2 * (4 * a + gamma * (1 - 2 * a)) - a ** 3
  return won / (1 - a * (1 + (2 - a) * a))
}

describe('the optimal policy', () => {
  test('mines honestly if selfish mining is not profitable', () => {
    const policy = optimalSelfishMining({ ...model, hashShare: 0.3 })
    expect(policy.revenue).toBeCloseTo(0.3, 5)
    expect(policy.action(0, 1, 'relevant')).toBe('adopt')
    expect(policy.action(1, 0, 'irrelevant')).toBe('override')
  })

  test('earns more than the strategy of Eyal and Sirer once that is profitable, and more with a larger γ', () => {
    for (const hashShare of [0.35, 0.4]) {
      const { revenue } = optimalSelfishMining({ ...model, hashShare })
      expect(revenue).toBeGreaterThan(eyalSirer(hashShare, 0))
      expect(optimalSelfishMining({ ...model, hashShare, gamma: 0.5 }).revenue).toBeGreaterThan(
        revenue,
      )
    }
  })

  test('keeps a lead, matches when it can, and adopts a chain that is ahead', () => {
    const policy = optimalSelfishMining({ ...model, hashShare: 0.4 })
    expect(policy.action(1, 0, 'irrelevant')).toBe('wait')
    expect(policy.action(1, 1, 'relevant')).toBe('match')
    expect(policy.action(0, 1, 'relevant')).toBe('adopt')
    expect(policy.action(2, 1, 'relevant')).toBe('override')
  })

  test('does not give up one block behind, unlike the strategy of Eyal and Sirer', () => {
    const policy = optimalSelfishMining({ ...model, hashShare: 0.45 })
    expect(policy.action(1, 2, 'relevant')).toBe('wait')
  })

  test('resolves forks that exceed its truncation length', () => {
    const policy = optimalSelfishMining({ ...model, hashShare: 0.4 })
    expect(policy.action(25, 3, 'relevant')).toBe('override')
    expect(policy.action(3, 25, 'relevant')).toBe('adopt')
  })

  test('profits from random tie-breaking below the supposedly safe threshold of a quarter', () => {
    const half = { hashShare: 0.24, gamma: 0.5, truncation: 20 }
    expect(optimalSelfishMining({ ...half, ties: 'first seen' }).revenue).toBeCloseTo(0.24, 5)
    expect(optimalSelfishMining({ ...half, ties: 'uniform' }).revenue).toBeGreaterThan(0.242)
  })
})
