import { explore, worldOptions } from '@quorate/model-checker'
import type { WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe, expect, test } from 'vitest'
import { byzantineGenerals } from '../byzantine-generals.declaration.ts'
import { signedGenerals } from '../signed-generals.declaration.ts'
import { oralWorlds } from './generals.worlds.ts'

const oralCounts = [
  ['four generals, all loyal', { uniqueStates: 888, generatedStates: 3_258, depth: 22 }],
  [
    'four generals, the commander a traitor who sends arbitrary orders',
    { uniqueStates: 2_632, generatedStates: 8_869, depth: 21 },
  ],
  [
    'four generals, a lieutenant a traitor who sends arbitrary orders',
    { uniqueStates: 22_023, generatedStates: 115_141, depth: 24 },
  ],
] satisfies [string, WorldCounts][]

const signedCounts = [
  [
    'three generals, the commander a traitor who signs arbitrary orders',
    { uniqueStates: 1_728, generatedStates: 6_025, depth: 13 },
  ],
  [
    'three generals, a lieutenant a traitor who sends arbitrary orders',
    { uniqueStates: 116, generatedStates: 245, depth: 13 },
  ],
  [
    'four generals, the commander a traitor who signs arbitrary orders',
    { uniqueStates: 470_696, generatedStates: 3_318_217, depth: 22 },
  ],
  [
    'four generals, the commander and a lieutenant traitors who send arbitrary orders',
    { uniqueStates: 501_881, generatedStates: 1_735_409, depth: 24 },
  ],
] satisfies [string, WorldCounts][]

describe('oral messages, for every traitor behaviour and interleaving', () => {
  testWorlds(byzantineGenerals, oralCounts, { tags: 'long' })

  test('three generals cannot tolerate one traitor', () => {
    const [, , world] = oralWorlds
    if (!world) throw new Error('no such world')
    const three = { ...world, nodes: 3, attackers: [{ node: 2, attack: 'arbitrary-orders' }] }
    const { violation } = explore(worldOptions(byzantineGenerals, three))
    expect(violation).toMatchObject({
      property: 'IC2',
      message: "the commander obeys 'attack', and lieutenant 1 obeys 'retreat'",
    })
    expect(violation?.path).toHaveLength(13)
  })

  test('the protocol fails if rounds end before their messages arrive', () => {
    const [loyal] = oralWorlds
    if (!loyal) throw new Error('no such world')
    const { violation } = explore(worldOptions(byzantineGenerals, { ...loyal, timing: 'free' }))
    expect(violation?.property).toBe('IC2')
  })
})

describe('signed messages, for every traitor behaviour and interleaving', () => {
  testWorlds(signedGenerals, signedCounts, { tags: 'long' })
})

describe('a planted bug of oral messages is found by a shortest counterexample', () => {
  testShortestCounterexamples(byzantineGenerals, [
    ['one-round-fewer', 'IC1', 9],
    ['relayed-orders-ignored', 'IC1', 19],
    ['own-value-left-out', 'IC1', 19],
    ['sender-unchecked', 'IC2', 18],
    ['one-attack-suffices', 'IC2', 18],
  ])

  describe('in a large search', { tags: 'long' }, () => {
    testShortestCounterexamples(byzantineGenerals, [['tie-to-own-value', 'IC1', 28]])
  })
})

describe('a planted bug of signed messages is found by a shortest counterexample', () => {
  testShortestCounterexamples(signedGenerals, [
    ['one-round-fewer', 'IC1', 6],
    ['signatures-unchecked', 'IC2', 13],
    ['deadline-forgotten', 'IC1', 24],
    ['first-order-obeyed', 'IC1', 12],
    ['signer-counted-twice', 'IC1', 23],
    ['orders-not-relayed', 'IC1', 9],
  ])
})
