import { expect, test } from 'vitest'
import { campaignRun } from '../../../experiments/campaign.ts'
import { Pbft } from '../pbft.ts'
import { pbftMutants } from './pbft.mutants.ts'

/** The first property violated in a campaign. */
function firstBroken(name: string, maxRuns: number): string | undefined {
  for (let seed = 1; seed <= maxRuns; seed += 1) {
    const { verdict, properties } = campaignRun(`pbft+${name}`, seed)
    if (verdict !== 'violated') continue
    return properties.find(({ held, undecided }) => !held && undecided === undefined)?.name
  }
  return undefined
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
