import { huntFromKnownSeed } from '@quorate/simulator/experiments/testing/known-seeds'
import { expect, test } from 'vitest'
import { Pbft } from '../pbft.ts'
import { pbftMutants } from './pbft.mutants.ts'

/** The first property violated in a campaign. */
function firstBroken(name: string, maxRuns: number): string | undefined {
  const { found } = huntFromKnownSeed(`pbft+${name}`, maxRuns)
  return found?.properties.find(({ held, undecided }) => !held && undecided === undefined)?.name
}

test.each(pbftMutants.map((mutant) => [mutant.name, mutant]))(
  'a campaign finds %s',
  (name, mutant) => {
    expect(mutant.breaks).toContain(firstBroken(name, 60))
  },
)

test('every planted bug has its own name and its own class', () => {
  expect(new Set(pbftMutants.map(({ name }) => name)).size).toBe(pbftMutants.length)
  expect(new Set(pbftMutants.map(({ node }) => node)).size).toBe(pbftMutants.length)
  for (const { node } of pbftMutants) expect(Object.getPrototypeOf(node)).toBe(Pbft)
})
