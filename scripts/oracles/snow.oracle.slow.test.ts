import { describe, expect, test } from 'vitest'
import { snowballMutants } from '../../packages/core/src/protocols/snow/checks/snow.mutants.ts'
import { compareWithAvalanchego, isInstalled } from './snow-cases.ts'

const hint = isInstalled() ? '' : ' (skipped: run `npm run oracle -- snow --install`)'

describe.runIf(isInstalled())(`avalanchego’s snowball package${hint}`, () => {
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
