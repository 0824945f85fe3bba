import { testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { mysticeti } from '../mysticeti.declaration.ts'

describe('Mysticeti, every interleaving', () => {
  testWorlds(
    mysticeti,
    [
      [
        'two nodes, a request, a lost message',
        { uniqueStates: 1_808, generatedStates: 4_735, depth: 12 },
      ],
      [
        'two nodes, a request, a crash, asynchronous disks',
        { uniqueStates: 11_785, generatedStates: 21_941, depth: 26 },
      ],
      [
        'two nodes, a second request, a checkpoint, a crash',
        { uniqueStates: 10_846, generatedStates: 24_392, depth: 15 },
      ],
      [
        'four nodes, one down, a leader that equivocates, three rounds',
        { uniqueStates: 5_509, generatedStates: 10_834, depth: 34 },
      ],
      [
        'four nodes, the leader down, its slot is skipped',
        { uniqueStates: 21_508, generatedStates: 41_692, depth: 16 },
      ],
    ],
    { tags: 'long' },
  )
})
