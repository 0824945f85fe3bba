import { memoized } from '@quorate/primitives/testing/memoized'
import { campaignScenario, Experiment, planOf } from '@quorate/simulator/experiments'
import { huntFromKnownSeed } from '@quorate/simulator/experiments/testing/known-seeds'
import { describe, expect, test } from 'vitest'
import { Tendermint } from '../tendermint.ts'
import { tendermintMutants } from './tendermint.mutants.ts'

describe.each(tendermintMutants.map((mutant) => [mutant.name, mutant] as const))(
  '%s',
  (name, mutant) => {
    const variant = `tendermint+${name}`
    const hunted = memoized(() => huntFromKnownSeed(variant, 60))

    test('is found by a campaign, through a property that it violates', () => {
      const { found } = hunted()
      const broken = found?.properties.filter(({ witness }) => witness !== undefined)
      expect(mutant.breaks).toContain(broken?.[0]?.name)
    })

    test('is the only cause: Tendermint itself passes in the same world', () => {
      const scenario = { ...campaignScenario(variant, hunted().runs), protocol: 'tendermint' }
      const { verdict, because } = new Experiment(planOf(scenario)).complete().report(0)
      expect({ verdict, because }).toEqual({ verdict: 'held', because: undefined })
    })
  },
)

test('every planted bug has its own name and its own class', () => {
  expect(new Set(tendermintMutants.map(({ name }) => name)).size).toBe(tendermintMutants.length)
  for (const { node } of tendermintMutants) expect(Object.getPrototypeOf(node)).toBe(Tendermint)
})
