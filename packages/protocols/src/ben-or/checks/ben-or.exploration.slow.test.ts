import {
  shortestCounterexample,
  stepsToHopeless,
  type WorldCounts,
} from '@quorate/model-checker/testing/small-worlds'
import { testShortestCounterexamples, testWorlds } from '@quorate/model-checker/testing/world-tests'
import { describe, expect, test } from 'vitest'
import { benOr } from '../ben-or.declaration.ts'
import { byzantineBenOr } from '../ben-or-byzantine.declaration.ts'

const counts = [
  [
    'two nodes with different inputs, four rounds',
    { uniqueStates: 187, generatedStates: 339, depth: 18 },
  ],
  [
    'three with the same input, the first round',
    { uniqueStates: 872, generatedStates: 1822, depth: 10 },
  ],
  [
    'two against one, the first round, a crash',
    { uniqueStates: 5805, generatedStates: 10744, depth: 11 },
  ],
  [
    'two against one, two rounds, one node in the first round only',
    { uniqueStates: 222519, generatedStates: 377924, depth: 20 },
  ],
] satisfies [string, WorldCounts][]

describe('Ben-Or, every interleaving', () => {
  testWorlds(benOr, counts, { tags: 'long' })
})

describe('a planted bug of Ben-Or is found by a shortest counterexample', () => {
  testShortestCounterexamples(benOr, [
    ['reports-decide', 'decided value is locked', 7],
    ['majority-of-received', 'one value per round', 8],
    ['coin-despite-proposal', 'decided value is locked', 8],
    ['one-proposal-decides', 'decided value is locked', 8],
    ['too-few-awaited', 'decided value is locked', 7],
    ['repetitions-counted', 'one value per round', 7],
    ['rounds-confused', 'one value per round', 11],
  ])
})

test.for([
  ['early-messages-dropped', 5],
  ['stops-at-once', 9],
] as const)('%s keeps others from deciding, whatever the coins show', ([name, steps]) => {
  expect(stepsToHopeless(benOr, name)).toBe(steps)
})

describe('the Byzantine protocol', () => {
  testWorlds(byzantineBenOr, [
    [
      'two nodes with different inputs, four rounds',
      { uniqueStates: 187, generatedStates: 339, depth: 18 },
    ],
    [
      'two against one, two rounds, a crash',
      { uniqueStates: 3_848, generatedStates: 12_868, depth: 28 },
    ],
  ])

  test('a repeated message counts twice', () => {
    expect(shortestCounterexample(byzantineBenOr, 'repetitions-counted')).toEqual({
      property: 'one value per round',
      steps: 9,
    })
  })
})
