import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { tendermint } from '../tendermint.declaration.ts'

const counts = [
  [
    'three validators, a request, one height without timeouts',
    { uniqueStates: 4464, generatedStates: 17946, depth: 13 },
  ],
  [
    '2 validators, two requests, one height in rounds 0 to 1',
    { uniqueStates: 6381, generatedStates: 16309, depth: 22 },
  ],
] satisfies [string, WorldCounts][]

describe('Tendermint, every interleaving', () => {
  testWorlds(tendermint, counts)
})

// Not included: bugs that need several rounds of four validators (unchecked polkas, votes in memory), and
// those that need real time (timeouts, values that are not proposed again).
describe('a planted bug of Tendermint is found by a shortest counterexample', () => {
  testShortestCounterexamples(tendermint, [
    ['quorum-of-2f', 'certificates have a quorum', 1],
    ['precommit-without-polka', 'certificates have a quorum', 1],
    ['own-vote-counted-early', 'state-machine safety', 4],
    ['lock-not-persisted', 'one precommitted value per height', 7],
    ['client-signature-unchecked', 'validity', 12],
    ['decisions-unchecked', 'certificates have a quorum', 4],
  ])
})
