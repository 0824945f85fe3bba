import { memoized } from '@quorate/primitives/testing/memoized'
import { campaignScenario, Experiment, planOf } from '@quorate/simulator/experiments'
import { huntFromKnownSeed } from '@quorate/simulator/experiments/testing/known-seeds'
import { describe, expect, test } from 'vitest'
import { HotStuff } from '../hotstuff.ts'
import { hotStuffMutants } from './hotstuff.mutants.ts'

const huntOf = memoized((name: string) => huntFromKnownSeed(`hotstuff+${name}`, 300))

describe('a campaign finds', () => {
  test.each(hotStuffMutants.map((mutant) => [mutant.name, mutant] as const))(
    '%s',
    (name, mutant) => {
      const { found } = huntOf(name)
      expect(mutant.breaks).toContain(found?.properties.find(({ held }) => !held)?.name)
    },
  )
})

describe('HotStuff itself holds in the settings that expose', () => {
  const settled = hotStuffMutants.filter(({ scenario }) => scenario !== undefined)
  test.each(settled.map((mutant) => [mutant.name, mutant] as const))('%s', (_, mutant) => {
    const seed = huntOf(mutant.name).runs
    const { parameters, ...settings } = campaignScenario(`hotstuff+${mutant.name}`, seed)
    const scenario = { ...settings, protocol: 'hotstuff', parameters: parameters ?? {} }
    const { verdict, because } = new Experiment(planOf(scenario)).complete().report(0)
    expect({ verdict, because }).toEqual({ verdict: 'held', because: undefined })
  })
})

test('every planted bug has its own name and its own class', () => {
  expect(new Set(hotStuffMutants.map(({ name }) => name)).size).toBe(hotStuffMutants.length)
  expect(new Set(hotStuffMutants.map(({ node }) => node)).size).toBe(hotStuffMutants.length)
  for (const { node } of hotStuffMutants) expect(Object.getPrototypeOf(node)).toBe(HotStuff)
})
