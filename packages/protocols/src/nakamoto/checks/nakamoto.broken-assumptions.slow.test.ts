import { Experiment, planOf, type RunReport, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { nakamotoAttacks } from './nakamoto.attacks.ts'
import { nakamotoBrokenAssumptions } from './nakamoto.broken-assumptions.ts'

function run(scenario: Partial<Scenario>, seed: number): RunReport {
  const experiment = new Experiment(planOf({ protocol: 'nakamoto', seed, ...scenario }))
  while (!experiment.advance(10_000));
  return experiment.report(0)
}

describe('outside the assumptions', () => {
  test.each(nakamotoBrokenAssumptions)('$name', ({ scenario, seeds }) => {
    const allSeeds = Array.from({ length: seeds }, (_, i) => i + 1)
    expect(allSeeds.some((seed) => run(scenario, seed).asExpected)).toBe(true)
  })
})

describe('within the assumptions', () => {
  const minority = { nodes: 4, network: 'lan', until: 150, parameters: { confirmations: 20 } }

  test.each(nakamotoAttacks)(
    '$name with a tenth of the hash power violates no property',
    ({ name }) => {
      const scenario = { ...minority, byzantine: [`0=${name}`], hashPower: [10, 30, 30, 30] }
      expect(run(scenario, 1)).toMatchObject({ verdict: 'held' })
    },
  )

  test('a minority that double spends against one confirmation sometimes succeeds', () => {
    const parameters = { chain: 1, attackConfirmations: 1 }
    const scenario = { ...minority, byzantine: ['0=double-spend'], hashPower: [30, 70, 0, 0] }
    const { chain, verdict } = run({ ...scenario, parameters, until: 400 }, 1)
    expect(verdict).toBe('held')
    expect(chain?.maxReorgDepth).toBeGreaterThan(0)
  })
})
