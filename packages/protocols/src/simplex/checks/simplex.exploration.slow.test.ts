import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { simplex } from '../simplex.declaration.ts'

describe('Simplex, every interleaving', () => {
  testWorlds(
    simplex,
    [
      [
        'two nodes, a request, two timeouts, two views',
        { uniqueStates: 8_857, generatedStates: 18_859, depth: 13 },
      ],
      [
        'four nodes, the second leader down, a request',
        { uniqueStates: 7_580, generatedStates: 25_406, depth: 15 },
      ],
      [
        'four nodes, the first leader as twins, the second down, two timeouts',
        { uniqueStates: 11_197, generatedStates: 31_769, depth: 24 },
      ],
      [
        'two nodes, a request, a timeout, three views',
        { uniqueStates: 29_081, generatedStates: 68_180, depth: 16 },
      ],
      [
        'two nodes, a request, a crash, asynchronous disks',
        { uniqueStates: 60_982, generatedStates: 150_127, depth: 27 },
      ],
    ],
    { tags: 'long' },
  )
})

describe('a planted bug of Simplex is found by a shortest counterexample', () => {
  testShortestCounterexamples(simplex, [
    ['finalize-on-resend', 'votes are consistent', 5],
    ['quorum-of-2f-plus-1', 'certificates have a quorum', 5],
    ['certificates-unchecked', 'certificates have a quorum', 4],
  ])
})
