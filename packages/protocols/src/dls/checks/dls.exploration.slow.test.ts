import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { dls } from '../dls.declaration.ts'

const counts = [
  [
    'two processors with different inputs, four rounds',
    { uniqueStates: 24503, generatedStates: 30693, depth: 14 },
  ],
] satisfies [string, WorldCounts][]

describe('DLS, every interleaving', () => {
  testWorlds(dls, counts)
})

// Not included: bugs in locks, their proofs and their acknowledgements, which need four processors, one of
// them Byzantine, and two phases of four rounds each.
describe('a planted bug of DLS is found by a shortest counterexample', () => {
  testShortestCounterexamples(dls, [
    ['too-few-lists', 'locks are proven', 2],
    ['one-announcement-decides', 'agreement', 4],
  ])
})
