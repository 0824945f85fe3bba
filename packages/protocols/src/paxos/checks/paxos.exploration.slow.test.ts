import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import {
  testInsertionOrder,
  testShortestCounterexamples,
  testWorlds,
} from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { paxos } from '../paxos.declaration.ts'

const counts = [
  ['one proposer', { uniqueStates: 503, generatedStates: 1_260, depth: 10 }],
  [
    'one proposer, a crash, a message lost',
    { uniqueStates: 20_613, generatedStates: 77_819, depth: 13 },
  ],
  [
    'one proposer, a crash, a message repeated',
    { uniqueStates: 72_416, generatedStates: 236_271, depth: 15 },
  ],
  [
    'two nodes, two proposers with another ballot, a crash',
    { uniqueStates: 82_715, generatedStates: 183_589, depth: 20 },
  ],
  [
    'one proposer, a crash, asynchronous disks',
    { uniqueStates: 93_960, generatedStates: 299_975, depth: 22 },
  ],
  [
    'one proposer that begins two ballots',
    { uniqueStates: 713_450, generatedStates: 2_344_022, depth: 20 },
  ],
  ['two proposers', { uniqueStates: 1_810_882, generatedStates: 5_744_373, depth: 21 }],
] satisfies [string, WorldCounts][]

describe('Paxos eventually decides exactly one value, in every interleaving', () => {
  testWorlds(paxos, counts, { tags: 'long' })

  testInsertionOrder(paxos, 'one proposer, a crash, a message lost')
})

describe('a planted bug of Paxos is found by a shortest counterexample', () => {
  testShortestCounterexamples(paxos, [
    ['promise-not-persisted', 'promises kept', 5],
    ['accept-below-promise', 'promises kept', 5],
    ['own-value', 'chosen values are stable', 7],
    ['half-is-enough', 'quorum on disk', 1],
    ['one-is-enough', 'quorum on disk', 1],
    ['ballots-shared', 'one value per ballot', 6],
    ['acceptances-across-ballots', 'quorum on disk', 7],
    ['accepted-before-written', 'acceptances are durable', 6],
  ])

  describe('in a large search', { tags: 'long' }, () => {
    testShortestCounterexamples(paxos, [['lowest-ballot', 'chosen values are stable', 10]])
  })
})
