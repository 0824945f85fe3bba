import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import type { RaftMessage } from './raft.messages.ts'
import { type InFlight, ScriptedCluster } from './testing/scripted-cluster.ts'

function cluster(): ScriptedCluster {
  const made = new ScriptedCluster({ nodes: 3 })
  made.elect(0)
  made.write(0, 'a', 1, 1)
  made.deliverAll()
  return made
}

const kinds = (sent: readonly InFlight[]): string[] => sent.map(({ message }) => message.kind)

describe('ReadIndex (§6.4)', () => {
  test('a leader serves a read after a round of heartbeats, and writes nothing', () => {
    const on = cluster()
    const records = on.host(0).records.length
    on.read(0, 9, 1)
    expect(on.answer(9, 1)).toBeUndefined()
    on.deliverAll(among([0, 1]))
    expect(on.answer(9, 1)).toBe('a')
    expect(on.host(0).records.length).toBe(records)
  })

  test('replies to a round that began before the read do not count', () => {
    const on = cluster()
    on.timeout(0, 'heartbeat')
    on.deliver(({ to }) => to === 1)
    on.drop(({ from }) => from === 0)
    on.read(0, 9, 1)
    on.deliver(({ from }) => from === 1)
    expect(on.answer(9, 1)).toBeUndefined()
  })

  test('a leader that was deposed without knowing it does not serve the read', () => {
    const on = cluster()
    on.elect(1, [1, 2])
    on.write(1, 'b', 2, 1)
    on.deliverAll(among([1, 2]))
    on.drop()
    on.read(0, 9, 1)
    on.deliverAll()
    expect(on.answer(9, 1)).toBe('not the leader')
  })

  test('reads that arrive during a round share the next one', () => {
    const on = cluster()
    on.read(0, 9, 1)
    for (let i = 2; i <= 10; i += 1) on.read(0, 9, i)
    expect(kinds(on.inFlight)).toEqual(['appendEntries', 'appendEntries'])
    on.deliver(({ to }) => to === 1)
    on.deliver(({ from }) => from === 1)
    expect(on.answer(9, 1)).toBe('a')
    expect(on.answer(9, 2)).toBeUndefined()
    on.deliverAll()
    expect(on.answer(9, 10)).toBe('a')
  })

  test('a new leader serves no read before it has committed in its own term', () => {
    const on = cluster()
    on.write(0, 'b', 1, 2)
    // Both followers have the entry. The leader replies to its client, but has not sent them the commit index.
    on.deliverAll()
    expect(on.answer(1, 2)).toBe('2')
    on.endStickiness(1)
    on.endStickiness(2)
    on.timeout(1, 'election')
    on.deliverAll((sent) => among([1, 2])(sent) && sent.message.kind !== 'appendEntries')
    expect(on.node(1).role).toBe('leader')
    expect(on.node(1).commitIndex).toBeLessThan(3)
    on.read(1, 9, 1)
    expect(on.answer(9, 1)).toBeUndefined()
    on.deliverAll()
    expect(on.answer(9, 1)).toBe('a b')
  })

  test('a follower asks the leader for the read index, waits until it is applied, and serves the read', () => {
    const on = cluster()
    expect(on.journal(2)).toBe('')
    on.read(2, 9, 1)
    expect(kinds(on.inFlight)).toEqual(['readIndex'])
    on.deliverAll()
    expect(on.answer(9, 1)).toBe('a')
    expect(on.replies.at(-1)?.node).toBe(2)
  })

  test('a follower that gets the index before the entries waits for them', () => {
    const on = cluster()
    on.read(2, 9, 1)
    on.deliverAll((sent) => sent.message.kind !== 'appendEntries' || sent.to !== 2)
    expect(on.node(2).reads[0]?.index).toBe(2)
    expect(on.answer(9, 1)).toBeUndefined()
    on.deliverAll()
    expect(on.answer(9, 1)).toBe('a')
  })

  test('a lost ReadIndex request is retried', () => {
    const on = cluster()
    on.read(2, 9, 1)
    on.drop()
    on.timeout(2, 'reads')
    on.deliverAll()
    expect(on.answer(9, 1)).toBe('a')
  })

  test('a follower asks the next leader, if the first one is gone', () => {
    const on = cluster()
    on.read(2, 9, 1)
    on.drop()
    on.crash(0)
    on.elect(1, [1, 2])
    on.heartbeat(1, [1, 2])
    expect(on.answer(9, 1)).toBe('a')
  })

  test('a reply to a request from before a restart is ignored', () => {
    const on = cluster()
    on.read(2, 9, 1)
    on.deliverUntil(() => on.inFlight.some(({ message }) => message.kind === 'readIndexReply'))
    const [late] = on.drop(({ message }) => message.kind === 'readIndexReply')
    on.drop()
    on.crash(2)
    on.restart(2)
    on.write(0, 'b', 1, 2)
    on.deliverAll()
    on.heartbeat(0)
    on.read(2, 9, 2)
    on.drop()
    on.hand(late as InFlight)
    expect(on.node(2).reads[0]?.index).toBeUndefined()
  })

  test('without a leader, new and pending reads are rejected', () => {
    const on = new ScriptedCluster({ nodes: 3 })
    on.read(1, 9, 1)
    expect(on.answer(9, 1)).toBe('no leader')
    on.elect(0)
    on.read(1, 9, 2)
    on.drop()
    on.endStickiness(1)
    on.timeout(1, 'election')
    expect(on.answer(9, 2)).toBe('no leader')
  })
})

describe('lease reads (§6.4.1)', () => {
  test('while its lease is valid, a leader serves reads at once', () => {
    const on = cluster()
    on.heartbeat(0)
    on.read(0, 9, 1, 'lease')
    expect(on.answer(9, 1)).toBe('a')
    expect(on.inFlight).toEqual([])
  })

  test('the lease is shorter than the stickiness period, by the drift of both clocks', () => {
    const on = cluster()
    on.heartbeat(0)
    on.drop()
    on.now += 997_000
    on.read(0, 9, 1, 'lease')
    expect(on.answer(9, 1)).toBe('a')
    on.now += 2_000
    on.read(0, 9, 2, 'lease')
    expect(on.answer(9, 2)).toBeUndefined()
    on.deliverAll()
    expect(on.answer(9, 2)).toBe('a')
  })

  test('the lease counts from the beginning of the round, not from its replies', () => {
    const on = cluster()
    on.now += 2_000_000
    on.timeout(0, 'heartbeat')
    on.now += 990_000
    on.deliverAll()
    on.now += 10_000
    on.read(0, 9, 1, 'lease')
    expect(on.answer(9, 1)).toBeUndefined()
  })

  test('a follower’s lease read is answered without a round of heartbeats', () => {
    const on = cluster()
    on.heartbeat(0)
    on.read(2, 9, 1, 'lease')
    on.deliver()
    on.deliver()
    expect(on.answer(9, 1)).toBe('a')
    expect(on.inFlight).toEqual([])
  })

  test('a leader gives up its lease when it sends TimeoutNow (§3.10)', () => {
    const on = cluster()
    on.heartbeat(0)
    on.propose(0, { kind: 'transfer', to: 1 }, { client: 5, sequence: 1 })
    on.drop()
    on.timeout(0, 'transfer')
    on.read(0, 9, 1, 'lease')
    expect(on.answer(9, 1)).toBeUndefined()
  })

  test('a new leader applies the committed entries before it serves a lease read', () => {
    const on = new ScriptedCluster({ nodes: 3, parameters: { maxAppliedAtOnce: 1 } })
    on.elect(0)
    on.write(0, 'a', 1, 1)
    on.deliverAll()
    expect(on.answer(1, 1)).toBe('1')
    on.crash(1)
    on.restart(1)
    on.elect(1, [1, 2])
    expect(on.node(1).holdsLease()).toBe(true)
    on.read(1, 9, 1, 'lease')
    on.letTimePass(1)
    expect(on.answer(9, 1)).toBe('a')
  })
})

describe('a follower on which a lease relies helps to elect no other leader (§4.2.3, §6.4.1)', () => {
  /** Server 1 leads term 2 after a transfer. Its lease relies on server 2, which has only had a heartbeat. */
  function afterTransfer(): ScriptedCluster {
    const on = cluster()
    on.propose(0, { kind: 'transfer', to: 1 }, { client: 5, sequence: 1 })
    on.deliverAll(among([0, 1]))
    on.drop()
    on.now += 2_000_000
    on.timeout(1, 'heartbeat')
    on.deliverUntil(() => on.node(1).holdsLease(), among([1, 2]))
    on.drop()
    return on
  }

  const log = { lastLogIndex: 2, lastLogTerm: 1 }
  const lateRequest = { kind: 'requestVote', term: 2, ...log, transfer: true } as const
  const receives = (from: number, message: RaftMessage) => (on: ScriptedCluster) =>
    on.step(2, (node) => node.receive(from, message))

  test.for<[string, (on: ScriptedCluster) => void]>([
    ['the delayed RequestVote of the transfer', receives(1, lateRequest)],
    [
      'a restart, and then that RequestVote',
      (on) => {
        on.crash(2)
        on.restart(2)
        receives(1, lateRequest)(on)
      },
    ],
    ['a TimeoutNow of the previous leader', receives(0, { kind: 'timeoutNow', term: 1 })],
    ['a RequestVote of a higher term', receives(0, { ...lateRequest, term: 3, transfer: false })],
    ['a PreVote of a higher term', receives(0, { kind: 'requestPreVote', term: 3, ...log })],
    [
      'a reply of a higher term',
      receives(0, { kind: 'requestVoteReply', term: 3, granted: false }),
    ],
    ['losing its connection to the leader', (on) => on.step(2, (node) => node.connectionLost(1))],
  ])('after %s', ([, disturb]) => {
    const on = afterTransfer()
    disturb(on)
    on.drop()
    on.step(0, (node) => node.startElection(false))
    on.deliverAll(among([0, 2]))
    expect(on.node(1).holdsLease()).toBe(true)
    expect(on.node(0).role).toBe('candidate')
  })
})
