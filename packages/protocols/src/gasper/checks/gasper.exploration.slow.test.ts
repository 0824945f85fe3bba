import { testInsertionOrder, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { gasper } from '../gasper.declaration.ts'

describe('Gasper, every interleaving', () => {
  testWorlds(
    gasper,
    [
      [
        'two nodes, six slots, a lost message',
        { uniqueStates: 1_024, generatedStates: 1_702, depth: 38 },
      ],
      [
        'two nodes, one slot, a crash, asynchronous disks',
        { uniqueStates: 33_451, generatedStates: 77_472, depth: 21 },
      ],
      [
        'three nodes, one of them twins with a quarter of the stake, six slots',
        { uniqueStates: 13_219, generatedStates: 32_861, depth: 109 },
      ],
    ],
    { tags: 'long' },
  )
  testInsertionOrder(gasper, 'two nodes, six slots, a lost message')
})
