import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { minimmit } from '../minimmit.declaration.ts'

describe('Minimmit, every interleaving', () => {
  testWorlds(
    minimmit,
    [
      [
        'three nodes, a request, a timeout',
        { uniqueStates: 7_832, generatedStates: 14_502, depth: 13 },
      ],
      [
        'six nodes, of which one has committed, and a timeout',
        { uniqueStates: 241, generatedStates: 646, depth: 7 },
      ],
      [
        'two nodes, a request, a crash, asynchronous disks',
        { uniqueStates: 33_681, generatedStates: 53_848, depth: 21 },
      ],
    ],
    { tags: 'long' },
  )
})

describe('a planted bug of Minimmit is found by a shortest counterexample', () => {
  testShortestCounterexamples(minimmit, [
    ['timeout-after-vote', 'finalised views are exclusive', 5],
    ['vote-after-nullify', 'votes are consistent', 4],
    ['small-quorum-of-2f', 'certificates have a quorum', 3],
  ])
})
