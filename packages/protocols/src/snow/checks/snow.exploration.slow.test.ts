import { explore, worldOptions } from '@quorate/model-checker'
import {
  testInsertionOrder,
  testShortestCounterexamples,
  testWorlds,
} from '@quorate/model-checker/testing/world-tests'
import type { CheckWorld } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { snowball } from '../snowball.declaration.ts'
import { snowman } from '../snowman.declaration.ts'
import { snowballWorlds } from './snow.worlds.ts'

describe('Snowball, every interleaving', () => {
  testWorlds(
    snowball,
    [
      [
        'three nodes that agree, a timeout',
        { uniqueStates: 1_285, generatedStates: 2_933, depth: 9 },
      ],
      [
        'two nodes that agree, a crash, asynchronous disks',
        { uniqueStates: 7_573, generatedStates: 17_619, depth: 15 },
      ],
      [
        'two nodes that disagree, three polls each',
        { uniqueStates: 171_977, generatedStates: 383_627, depth: 14 },
      ],
    ],
    { tags: 'long' },
  )
  testInsertionOrder(snowball, 'two nodes that agree, a crash, asynchronous disks')

  test('some samples make correct nodes disagree, so agreement can only be likely', () => {
    const { properties: _, ...world } = snowballWorlds.at(-1) as CheckWorld
    expect(explore(worldOptions(snowball, world)).violation?.property).toBe('agreement')
  })

  testShortestCounterexamples(snowball, [['decides-preference', 'decisions follow the polls', 10]])
})

describe('Snowman, every interleaving', () => {
  testWorlds(snowman, [
    [
      'two nodes, one slot, three polls each',
      { uniqueStates: 7_504, generatedStates: 12_896, depth: 14 },
    ],
    ['two nodes, one slot, a crash', { uniqueStates: 10_907, generatedStates: 21_329, depth: 21 }],
  ])
  testInsertionOrder(snowman, 'two nodes, one slot, a crash')
})
