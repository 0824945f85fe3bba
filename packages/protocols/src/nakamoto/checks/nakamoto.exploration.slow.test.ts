import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { nakamoto } from '../nakamoto.declaration.ts'

const counts = [
  ['two nodes, two blocks', { uniqueStates: 113, generatedStates: 169, depth: 8 }],
  ['two nodes, two blocks, a crash', { uniqueStates: 4388, generatedStates: 8579, depth: 16 }],
  [
    'two nodes that do not know each other yet, two blocks',
    { uniqueStates: 4536, generatedStates: 9205, depth: 14 },
  ],
  ['two nodes, three blocks', { uniqueStates: 1773, generatedStates: 3565, depth: 14 }],
  ['three nodes, two blocks', { uniqueStates: 34645, generatedStates: 86446, depth: 20 }],
] satisfies [string, WorldCounts][]

describe('Nakamoto, every interleaving', () => {
  testWorlds(nakamoto, counts, { tags: 'long' })
})

// Not included: bugs that need payments, more blocks than the world has, clock skew, or an attack.
describe('a planted bug of Nakamoto is found by a shortest counterexample', () => {
  testShortestCounterexamples(nakamoto, [
    ['median-time-ignored', 'conservation of money', 1],
    ['stale-coinbase-kept', 'conservation of money', 9],
  ])
})
