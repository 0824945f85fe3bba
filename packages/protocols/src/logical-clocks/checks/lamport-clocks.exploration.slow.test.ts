import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { lamportClocks } from '../lamport-clocks.declaration.ts'

const counts = [
  [
    'two processes, three steps, a message lost and one repeated',
    { uniqueStates: 1883, generatedStates: 4085, depth: 8 },
  ],
  [
    'two processes, three steps, a crash, a message lost and one repeated, asynchronous disks',
    { uniqueStates: 100679, generatedStates: 287239, depth: 17 },
  ],
] satisfies [string, WorldCounts][]

describe('Lamport clocks, every interleaving', () => {
  testWorlds(lamportClocks, counts, { tags: 'long' })
})

describe('a planted bug of Lamport clocks is found by a shortest counterexample', () => {
  testShortestCounterexamples(lamportClocks, [
    ['copied-on-receipt', 'no timestamp from the future', 4],
    ['no-maximum-on-receipt', 'clock condition', 2],
    ['no-tick-on-receipt', 'clock condition', 2],
    ['no-tick-on-sending', 'clocks increase between events', 1],
    ['clock-in-memory', 'clocks increase between events', 3],
    ['sent-before-written', 'no timestamp from the future', 4],
    ['ties-unbroken', 'total order', 3],
  ])
})
