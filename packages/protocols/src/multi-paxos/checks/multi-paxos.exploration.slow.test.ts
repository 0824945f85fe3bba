import { propertyBrokenBy, type WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import {
  testInsertionOrder,
  testShortestCounterexamples,
  testWorlds,
} from '@quorate/model-checker/testing/world-tests'
import { describe, expect, test } from 'vitest'
import { multiPaxos } from '../multi-paxos.declaration.ts'

const counts = [
  [
    'two nodes, two leaders, a write, a crash',
    { uniqueStates: 13_540, generatedStates: 27_092, depth: 21 },
  ],
  [
    'a leader, a write, a message lost and one repeated',
    { uniqueStates: 19_915, generatedStates: 87_338, depth: 15 },
  ],
  [
    'two leaders, one after the other or at once, and a write',
    { uniqueStates: 25_062, generatedStates: 70_141, depth: 20 },
  ],
  [
    'a leader, a write, a crash, asynchronous disks',
    { uniqueStates: 108_954, generatedStates: 375_457, depth: 21 },
  ],
  [
    'a leader, a write, a heartbeat',
    { uniqueStates: 176_551, generatedStates: 676_100, depth: 22 },
  ],
  ['a leader, two writes', { uniqueStates: 245_651, generatedStates: 830_334, depth: 20 }],
  [
    'a snapshot is sent and written, with a crash at any moment',
    { uniqueStates: 1_078, generatedStates: 2_926, depth: 14 },
  ],
  [
    'two nodes, a write and two reads, a crash',
    { uniqueStates: 7_506, generatedStates: 13_966, depth: 15 },
  ],
  [
    'two nodes, two writes and two reads, which must be answered',
    { uniqueStates: 53_420, generatedStates: 92_051, depth: 16 },
  ],
  [
    'a write at a new leader that the old one does not hear, and a read at any node',
    { uniqueStates: 87_608, generatedStates: 123_737, depth: 19 },
  ],
  [
    'a read at a deposed leader, while a reply to an earlier heartbeat is in flight',
    { uniqueStates: 3_728, generatedStates: 12_099, depth: 14 },
  ],
  [
    'a leader restarts from its snapshot and is asked for a read',
    { uniqueStates: 2_659, generatedStates: 4_048, depth: 21 },
  ],
  [
    'a candidate lacks slots that are only in a snapshot',
    { uniqueStates: 223_813, generatedStates: 929_948, depth: 24 },
  ],
  [
    'two earlier leaders, with different values for one slot, and a third',
    { uniqueStates: 724, generatedStates: 2_244, depth: 15 },
  ],
  [
    'a snapshot is fetched in chunks while the leader takes another',
    { uniqueStates: 10_950, generatedStates: 31_440, depth: 22 },
  ],
] satisfies [string, WorldCounts][]

describe('Multi-Paxos, every interleaving', () => {
  testWorlds(multiPaxos, counts, { tags: 'long' })

  testInsertionOrder(multiPaxos, 'two nodes, two leaders, a write, a crash')
})

describe('a planted bug of Multi-Paxos is found by a shortest counterexample', () => {
  testShortestCounterexamples(multiPaxos, [
    ['promise-not-persisted', 'promises kept', 5],
    ['accept-below-promise', 'promises kept', 7],
    ['half-is-enough', 'promises kept', 1],
    ['ballots-shared', 'assertion', 5],
    ['accepted-before-written', 'acknowledgements are durable', 10],
    ['earlier-ballots-counted', 'acknowledgements are durable', 1],
    ['unwritten-slots-counted', 'acknowledgements are durable', 6],
    ['snapshot-loses-sessions', 'replicated state agrees', 10],
    ['retry-applied-twice', 'exactly once', 8],
  ])

  describe('in a large search', { tags: 'long' }, () => {
    testShortestCounterexamples(multiPaxos, [['promises-ignored', 'chosen values are stable', 10]])
  })

  const deposed = 'a write at a new leader that the old one does not hear, and a read at any node'
  test.for([
    ['read-without-round', deposed, 'linearizability'],
    ['read-before-recovery', deposed, 'linearizability'],
    [
      'promise-omits-compacted-slots',
      'a candidate lacks slots that are only in a snapshot',
      'replicated state agrees',
    ],
    [
      'accepted-treated-as-chosen',
      'writes and reads, several leaders, snapshots and crashes',
      'quorum on disk',
    ],
  ] as const)('%s, in the world: %s', ([bug, world, property]) => {
    expect(propertyBrokenBy(multiPaxos, bug, world)).toBe(property)
  })
})
