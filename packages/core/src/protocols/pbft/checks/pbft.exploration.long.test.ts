import { expect, test } from 'vitest'
import { exploreWorld } from '../../../model-checker/testing/small-worlds.ts'
import { equivocatingBackup, equivocatingPrimary } from './pbft.worlds.ts'
import { pbft } from '../pbft.protocol.ts'

test.for([
  [equivocatingPrimary, { uniqueStates: 9_324_880, generatedStates: 57_268_727, depth: 34 }],
  [equivocatingBackup, { uniqueStates: 10_337_563, generatedStates: 42_420_479, depth: 30 }],
] as const)('PBFT, $0.name', ([{ name }, counts]) => {
  expect(exploreWorld(pbft, name)).toEqual(counts)
})
