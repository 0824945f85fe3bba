import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { hotstuff } from '../hotstuff.declaration.ts'

const counts = [
  [
    'two nodes, a request, a crash, a timeout, asynchronous disks',
    { uniqueStates: 588, generatedStates: 1_113, depth: 21 },
  ],
  [
    'four nodes, the first leader as twins, two requests',
    { uniqueStates: 268, generatedStates: 634, depth: 18 },
  ],
  [
    'four nodes, a request, no timeout',
    { uniqueStates: 69_738, generatedStates: 210_401, depth: 29 },
  ],
  [
    'two nodes, two requests, two timeouts, five views',
    { uniqueStates: 93_141, generatedStates: 163_797, depth: 21 },
  ],
] satisfies [string, WorldCounts][]

describe('HotStuff, every interleaving', () => {
  testWorlds(hotstuff, counts, { tags: 'long' })
})

// Not included: bugs in locks, in the three-chain rule and in vote durability, which need several views of four
// nodes; and bugs that only prevent progress.
describe('a planted bug of HotStuff is found by a shortest counterexample', () => {
  testShortestCounterexamples(hotstuff, [
    ['client-signature-unchecked', 'validity', 15],
    ['votes-counted-twice', 'certificates have a quorum', 7],
    ['quorum-of-2f', 'certificates have a quorum', 2],
  ])
})
