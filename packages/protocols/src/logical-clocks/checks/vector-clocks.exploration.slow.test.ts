import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { vectorClocks } from '../vector-clocks.declaration.ts'

const counts = [
  [
    'two processes, three steps, a message lost and one repeated',
    { uniqueStates: 1751, generatedStates: 3903, depth: 8 },
  ],
  [
    'two processes, three steps, a crash, a message lost and one repeated, asynchronous disks',
    { uniqueStates: 51207, generatedStates: 184527, depth: 16 },
  ],
] satisfies [string, WorldCounts][]

describe('Vector clocks, every interleaving', () => {
  testWorlds(vectorClocks, counts, { tags: 'long' })
})

// Not included: timestamps that are copied or wrongly compared. No single state shows those bugs; they need the
// order of a whole run.
describe('a planted bug of Vector clocks is found by a shortest counterexample', () => {
  testShortestCounterexamples(vectorClocks, [
    ['no-maximum-on-receipt', 'clock condition', 2],
    ['no-tick-on-receipt', 'clocks increase between events', 2],
    ['clock-in-memory', 'clocks increase between events', 3],
    ['ticks-for-sender', 'own entry is the maximum', 2],
    ['sent-before-written', 'own entry is the maximum', 4],
  ])
})
