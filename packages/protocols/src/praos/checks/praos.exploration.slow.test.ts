import {
  testInsertionOrder,
  testShortestCounterexamples,
  testWorlds,
} from '@quorate/model-checker/testing/world-tests'
import { describe } from 'vitest'
import { praos } from '../praos.declaration.ts'

describe('Ouroboros Praos, every interleaving', () => {
  testWorlds(praos, [
    [
      'two leaders in one slot, then one in each',
      { uniqueStates: 786, generatedStates: 2_060, depth: 30 },
    ],
    [
      'a leader that sends invalid blocks',
      { uniqueStates: 673, generatedStates: 1_483, depth: 26 },
    ],
    ['a twin leads two slots of five', { uniqueStates: 8_557, generatedStates: 17_226, depth: 66 }],
  ])
  testInsertionOrder(praos, 'two leaders in one slot, then one in each')
})

describe('a planted bug of Ouroboros Praos is found by a shortest counterexample', () => {
  testShortestCounterexamples(praos, [
    ['future-blocks-adopted', 'blocks are valid', 2],
    ['threshold-unchecked', 'blocks are valid', 3],
    ['slots-need-not-rise', 'blocks are valid', 10],
  ])
})
