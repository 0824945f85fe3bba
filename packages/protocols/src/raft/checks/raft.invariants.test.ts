import { Holders } from '@quorate/properties/holders'
import type { Checker } from '@quorate/protocol-api'
import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import { Configuration, Entry, type RaftRecord } from '../raft.messages.ts'
import type { Raft } from '../raft.ts'
import { ScriptedCluster } from '../testing/scripted-cluster.ts'
import { AcknowledgementsAreDurable } from './acknowledgements-are-durable.ts'
import { ElectionSafety } from './election-safety.ts'
import { ExclusiveLease } from './exclusive-lease.ts'
import { LeaderCompleteness } from './leader-completeness.ts'
import { LogMatching } from './log-matching.ts'
import { QuorumOnDisk } from './quorum-on-disk.ts'
import { raftInvariants } from './raft.invariants.ts'
import { VoteDurability } from './vote-durability.ts'

const moment = { event: 7, timeMicros: 0 }
const noOp = (term: number) => Entry({ term, content: { kind: 'noOp' } })
const log = (...terms: number[]): RaftRecord => ({
  kind: 'append',
  index: 1,
  entries: terms.map(noOp),
})
const inTerm = (term: number, votedFor?: number): RaftRecord => ({ kind: 'vote', term, votedFor })

/** Two servers with these records, as they are after a restart. */
function servers(first: readonly RaftRecord[], second: readonly RaftRecord[]): Map<number, Raft> {
  const cluster = new ScriptedCluster({ nodes: 2 })
  cluster.replaceDisk(0, first)
  cluster.replaceDisk(1, second)
  return cluster.living
}

function broken(nodes: ReadonlyMap<number, Raft>): string[] {
  return raftInvariants.filter((one) => one.broken(nodes)).map(({ property }) => property)
}

describe('the state invariants', () => {
  test('hold in a working cluster', () => {
    const cluster = new ScriptedCluster({
      nodes: 3,
      parameters: { snapshotEntries: 3, trailingEntries: 1 },
    })
    cluster.elect(0)
    for (let i = 1; i <= 10; i += 1) {
      cluster.write(0, 'x', 1, i)
      cluster.deliverAll(i % 2 === 0 ? among([0, 1]) : undefined)
      expect(broken(cluster.living)).toEqual([])
    }
  })

  test('two leaders in one term violate election safety, and in different terms they do not', () => {
    const nodes = servers([inTerm(3)], [inTerm(3)])
    for (const node of nodes.values()) node.role = 'leader'
    expect(broken(nodes)).toEqual(['election safety'])
    const apart = servers([inTerm(3)], [inTerm(4)])
    for (const node of apart.values()) node.role = 'leader'
    expect(broken(apart)).toEqual([])
  })

  test('an equal entry after unequal ones violates log matching', () => {
    expect(broken(servers([log(1, 1, 3)], [log(1, 2, 3)]))).toEqual(['log matching'])
    expect(broken(servers([log(1, 1, 3)], [log(1, 1, 4)]))).toEqual([])
  })

  test('different committed entries violate the agreement of committed prefixes', () => {
    const nodes = servers([log(1, 1)], [log(1, 2)])
    for (const node of nodes.values()) node.commitIndex = 2
    expect(broken(nodes)).toEqual([
      'committed prefixes agree',
      'quorum on disk',
      'electable logs are complete',
    ])
  })

  test('a leader that counts a replica with an entry of another term violates an invariant', () => {
    const nodes = servers([inTerm(3), log(1, 3)], [inTerm(3), log(1, 2)])
    const leader = nodes.get(0) as Raft
    leader.role = 'leader'
    leader.matchIndex = [2, 1]
    expect(broken(nodes)).toEqual([])
    leader.matchIndex = [2, 2]
    expect(broken(nodes)).toEqual(['acknowledgements are durable'])
    leader.matchIndex = [3, 1]
    expect(broken(nodes)).toEqual(['acknowledgements are durable'])
  })

  test('a leader that lacks a committed entry violates leader completeness', () => {
    const nodes = servers([inTerm(3), log(1, 3)], [inTerm(2), log(1, 2)])
    const [leader, other] = [nodes.get(0) as Raft, nodes.get(1) as Raft]
    leader.role = 'leader'
    other.commitIndex = 1
    expect(broken(nodes)).toEqual([])
    other.commitIndex = 2
    expect(broken(nodes)).toEqual([
      'quorum on disk',
      'leader completeness',
      'electable logs are complete',
    ])
  })
})

describe('the checkers of a run', () => {
  const nodeWith = (...records: RaftRecord[]): Raft => servers(records, []).get(0) as Raft

  function notify(checker: Checker<Raft>, id: number, node: Raft, record?: RaftRecord): void {
    if (record !== undefined) checker.recorded?.(id, record, moment)
    checker.stepped?.(id, node, moment)
  }

  test('election safety remembers former leaders', () => {
    const checker = new ElectionSafety()
    const leader = nodeWith(inTerm(3))
    leader.role = 'leader'
    notify(checker, 0, leader)
    leader.role = 'follower'
    notify(checker, 0, leader)
    expect(checker.violation).toBeUndefined()
    const other = nodeWith(inTerm(3))
    other.role = 'leader'
    notify(checker, 1, other)
    expect(checker.violation?.nodes).toEqual([0, 1])
  })

  test('log matching detects an entry with different predecessors on two servers', () => {
    const checker = new LogMatching()
    notify(checker, 0, nodeWith(log(1, 2)), log(1, 2))
    notify(checker, 1, nodeWith(log(1, 3)), log(1, 3))
    expect(checker.violation).toBeUndefined()
    notify(checker, 2, nodeWith(log(2, 2)), log(2, 2))
    expect(checker.violation?.property).toBe('log matching')
  })

  test('log matching detects two different entries with the same index and term', () => {
    const checker = new LogMatching()
    const write = (body: number): RaftRecord => ({
      kind: 'append',
      index: 1,
      entries: [
        Entry({
          term: 1,
          content: {
            kind: 'write',
            request: { client: 1, sequence: 1 },
            body: Uint8Array.of(body),
          },
        }),
      ],
    })
    notify(checker, 0, nodeWith(write(1)), write(1))
    notify(checker, 1, nodeWith(write(2)), write(2))
    expect(checker.violation?.nodes).toEqual([0, 1])
  })

  test('leader completeness requires only the entries committed in earlier terms', () => {
    const committed = (checker: LeaderCompleteness, index: number, term: number, node: Raft) => {
      const command = new Uint8Array(0)
      checker.output(0, {
        kind: 'committed',
        index,
        term,
        command,
        request: undefined,
        applied: false,
      })
      checker.stepped(0, node, moment)
    }
    const late = nodeWith(inTerm(2), log(1))
    late.role = 'leader'
    for (const [committedIn, violated] of [
      [1, true],
      [3, false],
    ] as const) {
      const checker = new LeaderCompleteness()
      committed(checker, 1, 1, nodeWith(inTerm(committedIn), log(1, 1)))
      committed(checker, 2, 1, nodeWith(inTerm(committedIn), log(1, 1)))
      checker.stepped(1, late, moment)
      expect(checker.violation !== undefined).toBe(violated)
    }
  })

  const committed = (index: number, term: number) =>
    ({
      kind: 'committed',
      index,
      term,
      command: new Uint8Array(0),
      request: undefined,
      applied: false,
    }) as const

  test('a quorum on disk is a majority of the voters, of both configurations in joint consensus', () => {
    const leader = nodeWith(inTerm(1), log(1, 1))
    const violations = [
      { voters: [0, 1, 2], oldVoters: [], written: [0, 1] },
      { voters: [0, 1, 2], oldVoters: [], written: [0, 3] },
      { voters: [0, 1, 2], oldVoters: [2, 3, 4], written: [0, 1] },
      { voters: [0, 1, 2], oldVoters: [2, 3, 4], written: [0, 2, 3] },
    ].map(({ voters, oldVoters, written }) => {
      leader.configuration = Configuration({ voters, learners: [3], oldVoters })
      const checker = new QuorumOnDisk(new Holders(), { byzantine: new Set() })
      checker.stepped(0, leader)
      for (const node of written) checker.written(node, log(1))
      checker.output(0, committed(1, 1), moment)
      return checker.violation?.message
    })
    expect(violations).toEqual([
      undefined,
      'node 0 committed entry 1 of term 1, which only 0 of the voters 0, 1, 2 had on disk',
      'node 0 committed entry 1 of term 1, which none of the voters 2, 3, 4 had on disk',
      undefined,
    ])
  })

  test('exclusive lease: no server is elected while another holds a valid lease', () => {
    const cluster = new ScriptedCluster({ nodes: 3 })
    const checker = new ExclusiveLease()
    const look = () => {
      for (const [id, node] of cluster.living) checker.stepped(id, node, moment)
    }
    cluster.elect(0)
    cluster.heartbeat(0)
    look()
    cluster.now += 1_100_000
    cluster.elect(1, [1, 2])
    look()
    expect(checker.violation).toBeUndefined()
    cluster.heartbeat(1, [1, 2])
    // The first leader hears from no server, steps down, and votes for another. Only real timers would prevent
    // that.
    for (let i = 0; i < 2; i += 1) cluster.timeout(0, 'quorum')
    cluster.elect(2, [0, 2])
    look()
    expect(checker.violation?.message).toBe(
      'node 2 was elected for term 3 while node 1, which leads term 2, trusts its lease',
    )
  })

  test('a leader may count only entries of the same term that were on a server’s disk', () => {
    const leader = nodeWith(inTerm(2), log(1, 2))
    leader.role = 'leader'
    leader.members = [0, 1]
    for (const [written, violated] of [
      [log(1, 2), false],
      [log(1, 1), true],
    ] as const) {
      const holders = new Holders()
      const quorumOnDisk = new QuorumOnDisk(holders, { byzantine: new Set() })
      const checker = new AcknowledgementsAreDurable(holders, { byzantine: new Set() })
      quorumOnDisk.written(0, log(1, 2))
      quorumOnDisk.written(1, written)
      leader.matchIndex = [2, 0]
      checker.stepped(0, leader, moment)
      leader.matchIndex = [2, 2]
      checker.stepped(0, leader, moment)
      expect(checker.violation !== undefined).toBe(violated)
    }
  })

  test('vote durability detects a counted vote lost in a restart, and a double vote', () => {
    const candidate = nodeWith(inTerm(4, 0))
    candidate.role = 'candidate'
    candidate.votes.add(2)
    const forgotten = new VoteDurability()
    notify(forgotten, 0, candidate)
    forgotten.restarted(2, nodeWith(inTerm(4, 0)), moment)
    expect(forgotten.violation).toBeUndefined()
    forgotten.restarted(2, nodeWith(inTerm(3)), moment)
    expect(forgotten.violation?.nodes).toEqual([2, 0])
    const twice = new VoteDurability()
    notify(twice, 0, candidate)
    notify(twice, 2, nodeWith(inTerm(4, 1)))
    expect(twice.violation?.message).toBe(
      'node 2 voted for node 0 in term 4, and has voted for node 1 in that term',
    )
  })
})
