import { exploreWorld } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples } from '@quorate/model-checker/testing/world-tests'
import { describe, expect, test } from 'vitest'
import { pbft } from '../pbft.declaration.ts'
import { equivocatingBackup, equivocatingPrimary } from './pbft.worlds.ts'

test.for([
  [equivocatingPrimary, { uniqueStates: 9_324_880, generatedStates: 57_268_727, depth: 34 }],
  [equivocatingBackup, { uniqueStates: 10_337_563, generatedStates: 42_420_479, depth: 30 }],
] as const)('PBFT, $0.name', ([{ name }, counts]) => {
  expect(exploreWorld(pbft, name)).toEqual(counts)
})

describe('a planted bug of PBFT is found by a shortest counterexample, in a large search', () => {
  testShortestCounterexamples(pbft, [
    ['watermarks-ignored', 'prepared certificates agree', 5],
    ['prepared-not-persisted', 'state-machine safety', 16],
  ])
})
