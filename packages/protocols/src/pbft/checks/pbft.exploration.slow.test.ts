import { explore, worldOptions } from '@quorate/model-checker'
import { propertyBrokenBy, type WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import {
  testInsertionOrder,
  testShortestCounterexamples,
  testWorlds,
} from '@quorate/model-checker/testing/world-tests'
import { describe, expect, test } from 'vitest'
import { pbft } from '../pbft.declaration.ts'
import { pastDenied, twoHaveExecuted } from './pbft.worlds.ts'

const counts = [
  [
    'two replicas, two requests and a view change',
    { uniqueStates: 7_478, generatedStates: 16_751, depth: 18 },
  ],
  [
    'one replica, two requests, a crash, asynchronous disks',
    { uniqueStates: 858, generatedStates: 1_470, depth: 11 },
  ],
  ['three replicas and one request', { uniqueStates: 92_761, generatedStates: 271_118, depth: 16 }],
  [
    'two replicas, two requests, a view change and a crash',
    { uniqueStates: 495_838, generatedStates: 1_104_188, depth: 22 },
  ],
  [
    'four replicas, a view change: a primary that is silent from the start',
    { uniqueStates: 3_190, generatedStates: 9_808, depth: 22 },
  ],
  [
    'four replicas, a view change: one of two that have executed omits its prepared certificates',
    { uniqueStates: 9_787, generatedStates: 33_318, depth: 28 },
  ],
  [
    'four replicas, a view change: a primary that falls silent once two have prepared',
    { uniqueStates: 515_926, generatedStates: 3_212_400, depth: 32 },
  ],
  [
    'four replicas, a view change: a primary that falls silent once two have executed',
    { uniqueStates: 89_046, generatedStates: 466_800, depth: 28 },
  ],
  [
    'four replicas, one of them slow, and replica 0 forges requests',
    { uniqueStates: 5, generatedStates: 5, depth: 4 },
  ],
  [
    'four replicas, one of them slow, and replica 0 swaps batches',
    { uniqueStates: 26, generatedStates: 42, depth: 8 },
  ],
  [
    'four replicas, a view change whose primary forges the new view',
    { uniqueStates: 55, generatedStates: 98, depth: 8 },
  ],
  [
    'four replicas, a view change whose primary forges view changes',
    { uniqueStates: 55, generatedStates: 98, depth: 8 },
  ],
  [
    'four replicas, a view change: one of three forges a checkpoint',
    { uniqueStates: 22, generatedStates: 30, depth: 6 },
  ],
  [
    'four replicas, a view change: one of three forges prepared certificates',
    { uniqueStates: 22, generatedStates: 30, depth: 6 },
  ],
  [
    'four replicas, a second view change whose primary reuses those of the first',
    { uniqueStates: 339, generatedStates: 1_261, depth: 13 },
  ],
  [
    'four replicas, one of which fetches a checkpoint, and one sends wrong state',
    { uniqueStates: 1_020, generatedStates: 2_086, depth: 18 },
  ],
  [
    'four replicas, one of which is behind, and one sends malformed proofs',
    { uniqueStates: 65, generatedStates: 110, depth: 6 },
  ],
  [
    'four replicas, a view change whose primary sends malformed new views',
    { uniqueStates: 14_167, generatedStates: 37_570, depth: 28 },
  ],
  [
    'four replicas, a view change after a stable checkpoint',
    { uniqueStates: 421, generatedStates: 1_007, depth: 14 },
  ],
  [
    'four replicas, a second view change with prepared certificates of two views',
    { uniqueStates: 22_277, generatedStates: 116_647, depth: 28 },
  ],
] satisfies [string, WorldCounts][]

describe('PBFT in every interleaving', () => {
  testWorlds(pbft, counts, { tags: 'long' })

  testInsertionOrder(pbft, 'two replicas, two requests and a view change')
})

describe('a planted bug of PBFT is found by a shortest counterexample', () => {
  testShortestCounterexamples(pbft, [
    ['quorum-of-2f', 'certificates have a quorum', 3],
    ['prepare-skipped', 'certificates have a quorum', 3],
    ['commit-skipped', 'certificates have a quorum', 7],
    ['prepared-forgotten', 'commits survive view changes', 10],
    ['acceptance-not-persisted', 'prepared certificates agree', 6],
    ['retry-applied-twice', 'exactly once', 12],
    ['new-view-unverified', 'new views are valid', 5],
    ['view-change-checkpoint-unproved', 'certificates have a quorum', 5],
    ['view-change-prepared-unproved', 'commits survive view changes', 10],
    ['view-change-of-another-view', 'certificates have a quorum', 5],
    ['view-change-unsigned', 'commits survive view changes', 10],
    ['checkpoint-stable-on-one-vote', 'certificates have a quorum', 8],
    ['digest-unchecked', 'replicated state agrees', 3],
    ['client-signature-unchecked', 'validity', 13],
  ])

  test.for([
    ['state-parts-unverified', 'assertion'],
    ['checkpoint-without-sessions', 'replicated state agrees'],
  ] as const)('%s, in a state transfer', ([bug, property]) => {
    const world = 'four replicas, one of which fetches a checkpoint, and one sends wrong state'
    expect(propertyBrokenBy(pbft, bug, world)).toBe(property)
  })

  test.for([
    { ...twoHaveExecuted, steps: 9 },
    { ...pastDenied, steps: 11 },
  ])('prepared-forgotten, also among four replicas: $name', ({ steps, ...world }) => {
    const mutant = pbft.mutants.find(({ name }) => name === 'prepared-forgotten')
    const { violation } = explore(worldOptions(pbft, world, mutant?.node))
    expect(violation?.property).toBe('commits survive view changes')
    expect(violation?.path).toHaveLength(steps)
  })
})
