import { hash } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { snowballMutants } from '../../packages/protocols/src/snow/checks/snow.mutants.ts'
import {
  compareWithAvalanchego,
  isInstalled,
  ourOutcomes,
  outcomesOfAvalanchego,
} from './snow-cases.ts'

const hint = isInstalled() ? '' : ' (skipped: run `npm run oracle -- snow --install`)'

/** The hash of avalanchego's answers lets CI compare with them, although it does not install avalanchego. */
const stored = {
  cases: 300,
  sha256: '8bdb933864f0eb44899c6b0d2d244d71ec011a08a32c3c684af306fac47fd1bb',
}
const sha256Of = (outcomes: unknown) => hash('sha256', JSON.stringify(outcomes))

test('our outcome after every poll matches the stored answers', () => {
  expect(sha256Of(ourOutcomes(stored.cases)), 'see `npm run oracle -- snow`').toBe(stored.sha256)
})

describe.runIf(isInstalled())(`avalanchego’s snowball package${hint}`, { tags: 'long' }, () => {
  test('gives the stored answers', () => {
    expect(sha256Of(outcomesOfAvalanchego(stored.cases))).toBe(stored.sha256)
  })

  test('agrees after every poll', () => {
    const { differences, finalised } = compareWithAvalanchego(600)
    expect(differences).toEqual([])
    expect(finalised).toBeGreaterThan(200)
  })

  const ofTheRule = snowballMutants.filter(({ name }) => name !== 'late-answers-count')
  test.each(ofTheRule)('disagrees with the planted bug $name', ({ node }) => {
    expect(compareWithAvalanchego(200, node as never).differences).not.toEqual([])
  })
})
