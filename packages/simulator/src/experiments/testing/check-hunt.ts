import { variantNamed } from '@quorate/protocols/catalogue'
import { expect } from 'vitest'
import { campaignRun } from '../campaign.ts'
import { huntFromKnownSeed } from './known-seeds.ts'

/** Every planted bug is found well within these runs; the full campaign allows many more. */
const maxRuns = 600

/** Checks that chaos detects a planted bug as a violation of an expected property. */
export function checkHunt(variant: string): void {
  const mutant = variantNamed(variant).mutant
  const { found, runs } = huntFromKnownSeed(variant, maxRuns)
  expect(found, `not found in ${runs} runs`).toBeDefined()
  const broken = found?.properties.filter((property) => property.witness).map(({ name }) => name)
  // A bug may also break properties other than the expected ones.
  expect(
    broken?.some((name) => mutant?.breaks.includes(name)),
    broken?.join(', '),
  ).toBe(true)
  for (const witness of found?.properties.flatMap(({ witness }) => witness ?? []) ?? []) {
    expect(witness.message).not.toContain('\n')
  }
  // The same scenario gives the same run: the replay shows the same violation.
  expect(campaignRun(variant, found?.seed ?? 0).traceHash).toBe(found?.traceHash)
}
