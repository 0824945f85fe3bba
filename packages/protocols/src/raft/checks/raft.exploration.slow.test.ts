import {
  checkLiveness,
  describeStep,
  Exploration,
  explore,
  worldOptions,
} from '@quorate/model-checker'
import { naiveModelCheck } from '@quorate/model-checker/testing/naive-model-checker'
import { propertyBrokenBy, type WorldCounts } from '@quorate/model-checker/testing/small-worlds'
import {
  testInsertionOrder,
  testShortestCounterexamples,
  testWorlds,
} from '@quorate/model-checker/testing/world-tests'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { describe, expect, test } from 'vitest'
import { raft } from '../raft.declaration.ts'
import { Raft } from '../raft.ts'
import { membershipWorlds } from './membership.worlds.ts'
import { raftProgress } from './raft.invariants.ts'

const counts = [
  ['an election', { uniqueStates: 667, generatedStates: 1_126, depth: 11 }],
  ['an election, a write, a crash', { uniqueStates: 20_855, generatedStates: 46_327, depth: 18 }],
  [
    'an election in which one message is lost and one is duplicated',
    { uniqueStates: 23_368, generatedStates: 69_712, depth: 14 },
  ],
  ['two election timeouts', { uniqueStates: 287_995, generatedStates: 667_804, depth: 21 }],
  [
    'an election, a write, a crash, asynchronous disks',
    { uniqueStates: 332_195, generatedStates: 959_623, depth: 29 },
  ],
  [
    'two election timeouts and a crash, in the first term',
    { uniqueStates: 368_573, generatedStates: 831_715, depth: 19 },
  ],
  [
    'the first server campaigns, a write, a heartbeat',
    { uniqueStates: 537_267, generatedStates: 1_737_052, depth: 29 },
  ],
  [
    'two earlier leaders, whose logs conflict, and two heartbeats',
    { uniqueStates: 2_078, generatedStates: 5_077, depth: 16 },
  ],
  [
    'two earlier leaders, the first with a longer log, and two election timeouts',
    { uniqueStates: 338_686, generatedStates: 842_312, depth: 27 },
  ],
  [
    'five servers, a re-elected leader, and a stale reply',
    { uniqueStates: 684, generatedStates: 1_511, depth: 13 },
  ],
  [
    'a snapshot is sent and written, with a crash at any moment',
    { uniqueStates: 5_409, generatedStates: 17_220, depth: 16 },
  ],
  [
    'figure 3.7: a leader replicates an entry of an earlier term',
    { uniqueStates: 61, generatedStates: 95, depth: 12 },
  ],
  [
    'a snapshot is sent in chunks while the leader takes another',
    { uniqueStates: 146_293, generatedStates: 474_944, depth: 28 },
  ],
  [
    'two servers, batched writes and an address book, one entry applied at a time, a crash',
    { uniqueStates: 10_712, generatedStates: 22_368, depth: 16 },
  ],
  [
    'a write, and two reads at a follower',
    { uniqueStates: 124_963, generatedStates: 424_286, depth: 21 },
  ],
  [
    'two reads at any server, which must be answered',
    { uniqueStates: 2_329, generatedStates: 5_729, depth: 14 },
  ],
  [
    'two servers, a write and a read, which is asked for again or loses its leader',
    { uniqueStates: 2_789, generatedStates: 6_621, depth: 16 },
  ],
  [
    'two servers, a write and two reads at the follower, which asks twice',
    { uniqueStates: 8_657, generatedStates: 19_160, depth: 19 },
  ],
  [
    'two servers, a write, two reads at any server, a crash',
    { uniqueStates: 20_579, generatedStates: 38_739, depth: 17 },
  ],
  [
    'a write at a new leader, and a read at any server',
    { uniqueStates: 18_852, generatedStates: 53_487, depth: 20 },
  ],
  [
    'a read at a deposed leader, while a reply to an earlier heartbeat is in flight',
    { uniqueStates: 86_980, generatedStates: 268_383, depth: 25 },
  ],
  ['a lease read during an election', { uniqueStates: 7_055, generatedStates: 18_239, depth: 27 }],
  [
    'a lease read while a candidate asks a voter that may restart',
    { uniqueStates: 54_054, generatedStates: 162_098, depth: 27 },
  ],
  [
    'a lease read while heartbeats race with a candidate that has won its pre-vote',
    { uniqueStates: 84_320, generatedStates: 266_304, depth: 24 },
  ],
  [
    'a lease read during a leadership transfer',
    { uniqueStates: 116_459, generatedStates: 361_637, depth: 26 },
  ],
  [
    'a write and a read while a learner is promoted',
    { uniqueStates: 95_865, generatedStates: 284_523, depth: 22 },
  ],
  [
    'joint consensus: two new servers replace the leader, with a crash',
    { uniqueStates: 3_233, generatedStates: 6_800, depth: 29 },
  ],
  [
    'joint consensus: three voters become one, during an election',
    { uniqueStates: 1_251, generatedStates: 2_638, depth: 17 },
  ],
  [
    'two servers, the leader removes itself, with a lost message and a crash',
    { uniqueStates: 69, generatedStates: 103, depth: 8 },
  ],
  [
    'a write and a membership change, a snapshot after each entry, a crash',
    { uniqueStates: 1_933, generatedStates: 4_010, depth: 16 },
  ],
  [
    'four servers, a membership change at an old and at a new leader',
    { uniqueStates: 17_385, generatedStates: 54_714, depth: 24 },
  ],
  [
    'two membership changes at once, which must be answered',
    { uniqueStates: 612, generatedStates: 1_183, depth: 26 },
  ],
  [
    'a new leader overwrites a membership change',
    { uniqueStates: 903, generatedStates: 2_071, depth: 17 },
  ],
  [
    'a leadership transfer and a write, which must be answered',
    { uniqueStates: 370, generatedStates: 736, depth: 15 },
  ],
  [
    'a write during a leadership transfer, with a crash',
    { uniqueStates: 19_665, generatedStates: 48_576, depth: 19 },
  ],
  [
    'a lease read after a leadership transfer, while one of its vote requests is in flight',
    { uniqueStates: 3_817, generatedStates: 6_777, depth: 19 },
  ],
] satisfies [string, WorldCounts][]

describe('Raft with three servers, every interleaving', () => {
  testWorlds(raft, counts, { tags: 'long' })

  testInsertionOrder(raft, 'an election, a write, a crash')

  test('the state count matches a naive search', { tags: 'long' }, () => {
    const { uniqueStates, generatedStates, depth } = naiveModelCheck({
      nodeClass: raft.node,
      nodes: 3,
      commands: [],
      timeouts: 1,
      crashes: 0,
      losses: 0,
      duplications: 0,
      blocks: 0,
      draws: [0],
      ignored: 'kept',
      disk: 'instant',
      positions: 'renewed',
      broken: () => false,
    })
    expect(uniqueStates).toBe(667)
    const counted = explore({ protocol: raft, nodes: 3, bounds: { timeouts: 1 } })
    expect(counted).toMatchObject({ uniqueStates, generatedStates, depth })
  })
})

describe('a planted bug of Raft is found by a shortest counterexample', () => {
  testShortestCounterexamples(raft, [
    // Each candidate needs a timeout, a pre-vote request and reply, and a vote request and reply.
    ['two-votes-in-a-term', 'election safety', 2 * 5],
    ['accepted-before-written', 'acknowledgements are durable', 10],
    ['unwritten-entries-counted', 'acknowledgements are durable', 8],
    ['recovered-log-committed', 'quorum on disk', 7],
    ['retry-applied-twice', 'exactly once', 11],
    ['snapshot-loses-sessions', 'exactly once', 7],
    ['snapshot-numbered-late', 'exactly once', 8],
    // After an opening: the leaders of earlier terms have been elected.
    ['commit-earlier-term', 'electable logs are complete', 4],
    ['consistency-check-skipped', 'acknowledgements are durable', 6],
    ['longer-log-elected', 'leader completeness', 9],
    ['truncated-entries-counted', 'acknowledgements are durable', 7],
    // The leader is elected again, and the old reply arrives.
    ['earlier-terms-counted', 'acknowledgements are durable', 1],
  ])

  describe('in a large search', { tags: 'long' }, () => {
    testShortestCounterexamples(raft, [
      // In addition to the ten events of two elections: a crash, a restart, and the timeout that ends the
      // restarted server's leader stickiness.
      ['vote-not-persisted', 'election safety', 2 * 5 + 3],
      ['stale-log-elected', 'leader completeness', 14],
      ['truncate-on-matching-append', 'assertion', 12],
      ['commit-beyond-append', 'committed prefixes agree', 14],
    ])
  })

  test.for([
    ['read-without-quorum', 'a write at a new leader, and a read at any server', 'linearizability'],
    ['read-before-commit', 'a write at a new leader, and a read at any server', 'linearizability'],
    ['read-before-applying', 'a write, and two reads at a follower', 'linearizability'],
    ['lease-too-long', 'a lease read during an election', 'linearizability'],
    ['lease-kept-in-transfer', 'a lease read during a leadership transfer', 'linearizability'],
    [
      'vote-after-restart',
      'a lease read while a candidate asks a voter that may restart',
      'linearizability',
    ],
    [
      'late-transfer-vote',
      'a lease read after a leadership transfer, while one of its vote requests is in flight',
      'linearizability',
    ],
    ['learners-counted', 'a write and a read while a learner is promoted', 'quorum on disk'],
    [
      'new-voters-alone-counted',
      'a write and a read while a learner is promoted',
      'quorum on disk',
    ],
    [
      'joint-consensus-skipped',
      'joint consensus: three voters become one, during an election',
      'electable logs are complete',
    ],
    [
      'snapshot-forgets-members',
      'a new leader overwrites a membership change',
      'snapshots match the log',
    ],
  ] as const)('%s, in the world: %s', ([bug, world, property]) => {
    expect(propertyBrokenBy(raft, bug, world)).toBe(property)
  })

  test('changing one voter at a time is safe only after a commit in the leader’s own term (§4.1)', {
    tags: 'long',
  }, () => {
    class SingleServerChanges extends Raft {
      override transitionTo(voters: readonly number[], learners: readonly number[]) {
        const joint = super.transitionTo(voters, learners)
        const changed = [...voters, ...joint.oldVoters].filter(
          (voter) => voters.includes(voter) !== joint.oldVoters.includes(voter),
        )
        return changed.length === 1 ? { ...joint, oldVoters: [] } : joint
      }
    }
    class ChangesBeforeCommitting extends SingleServerChanges {
      override hasCommittedInTerm(): boolean {
        return true
      }
    }
    const brokenBy = (node: typeof Raft) =>
      membershipWorlds
        .filter(({ commands }) => !commands?.some(({ read }) => read))
        .flatMap((world) => explore(worldOptions(raft, world, node)).violation?.property ?? [])
    expect(brokenBy(SingleServerChanges)).toEqual([])
    expect(brokenBy(ChangesBeforeCommitting)).toContain('electable logs are complete')
  })

  test('a vote that is not on disk when a crash comes, step by step', { tags: 'long' }, () => {
    const mutant = raft.mutants.find(({ name }) => name === 'vote-not-persisted')
    if (!mutant?.world) throw new Error('no such planted bug')
    const { violation } = explore(worldOptions(raft, mutant.world, mutant.node))
    const lines = violation?.path.map(describeStep) ?? []
    expect(lines).toEqual(
      expect.arrayContaining([
        'node 2 crashes',
        'node 2 restarts',
        "node 2's election timer fires",
      ]),
    )
  })

  test('a leader that never lowers nextIndex resends the same entries forever', () => {
    const mutant = raft.mutants.find(({ name }) => name === 'next-index-not-lowered')
    if (!mutant?.world) throw new Error('no such planted bug')
    const livenessOf = (node: typeof mutant.node) => {
      const exploration = new Exploration(worldOptions(raft, mutant.world as CheckWorld, node))
      exploration.advance(Number.POSITIVE_INFINITY)
      return checkLiveness(exploration, raftProgress)
    }
    const { verdict, violation } = livenessOf(mutant.node)
    expect(verdict).toBe('violated')
    // Two elections with their first append, a crash, a restart, and the end of leader stickiness.
    expect(violation?.path).toHaveLength(2 * 5 + 6)
    expect(violation?.cycle.map(({ kind }) => kind)).toEqual(['deliver', 'deliver'])
    expect(livenessOf(Raft).verdict).toBe('held')
  })
})
