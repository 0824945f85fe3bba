import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import { carries, MultiPaxosScript } from './testing/multi-paxos-script.ts'

describe('under a stable leader', () => {
  test('a write takes one message to each other node and one back, and no phase 1', () => {
    const world = new MultiPaxosScript({ nodes: 5 })
    world.elect(0, [0, 1, 2, 3, 4])
    world.drop()
    world.write(0, 'a', 1, 1)
    expect(world.inFlight.map(({ message }) => message.kind)).toEqual(Array(4).fill('accept'))
    world.deliverAll(({ message }) => message.kind === 'accept')
    expect(world.inFlight.map(({ message }) => message.kind)).toEqual(Array(4).fill('accepted'))
    world.deliverAll()
    expect(world.replyTo(1, 1)).toBe('1')
    expect(world.journal(0)).toBe('a')
  })

  test('the others learn the chosen values with the next message', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.write(0, 'a', 1, 1)
    world.deliverAll()
    expect(world.journal(1)).toBe('')
    world.heartbeat(0)
    expect([world.journal(1), world.journal(2)]).toEqual(['a', 'a'])
  })

  test('writes are pipelined, and batched when many are in flight', () => {
    const world = new MultiPaxosScript({ parameters: { maxAcceptsInFlight: 1 } })
    world.elect(0)
    for (let i = 1; i <= 5; i += 1) world.write(0, `${i}`, i, 1)
    const sizes = () =>
      world.inFlight.flatMap(({ to, message }) =>
        to === 1 && message.kind === 'accept' ? [message.pvalues.length] : [],
      )
    expect(sizes()).toEqual([1])
    world.deliverAll(({ message }) => message.kind === 'accept')
    world.deliverAll(({ from }) => from === 1)
    expect(sizes()).toEqual([4])
    world.deliverAll()
    expect(world.journal(0)).toBe('1 2 3 4 5')
  })

  test('writes beyond the window are rejected', () => {
    const world = new MultiPaxosScript({ parameters: { window: 2 } })
    world.elect(0)
    for (let i = 1; i <= 3; i += 1) world.write(0, `${i}`, i, 1)
    expect(world.replyTo(3, 1)).toBe('too many in flight')
    world.deliverAll()
    world.write(0, '3', 3, 2)
    expect(world.node(0).lastSlot).toBe(3)
  })

  test('a retry is answered from its session, and runs once', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.write(0, 'a', 1, 1)
    world.deliverAll()
    world.write(0, 'a', 1, 1)
    world.deliverAll()
    expect(world.replyTo(1, 1)).toBe('1')
    expect(world.journal(0)).toBe('a')
  })

  test('it counts its own acceptance only when that is on disk', () => {
    const world = new MultiPaxosScript({ autoSync: false })
    world.timeout(0, 'leader')
    for (let i = 0; i < 4; i += 1) {
      for (const id of [0, 1, 2]) world.sync(id)
      world.deliverAll()
    }
    world.write(0, 'a', 1, 1)
    world.deliverAll(among([0, 1]))
    world.sync(1)
    world.deliverAll(among([0, 1]))
    expect(world.node(0).accepted).toEqual([0, 1, 0])
    expect(world.replyTo(1, 1)).toBeUndefined()
    world.sync(0)
    expect(world.replyTo(1, 1)).toBe('1')
  })
})

describe('missing slots', () => {
  test('are accepted in any order; the first gap is requested, and nothing is executed beyond it', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    for (let i = 1; i <= 3; i += 1) world.write(0, `${i}`, i, 1)
    world.drop((sent) => sent.to === 1 && carries(2)(sent))
    world.deliverAll(({ to, message }) => to === 1 && message.kind === 'accept')
    expect(world.log(1)).toEqual(['1', '-', '3'])
    expect(world.node(1).acceptedThrough).toBe(1)
    const asked = world.inFlight.find(({ message }) => message.kind === 'lacking')?.message
    expect(asked).toMatchObject({ slot: 2, through: 2 })
    world.deliverAll()
    world.heartbeat(0)
    expect(world.log(1)).toEqual(['1', '2', '3'])
    expect(world.journal(1)).toBe('1 2 3')
  })

  test('are detected at the end of the log by a heartbeat', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.write(0, 'a', 1, 1)
    world.drop(({ to }) => to === 2)
    world.deliverAll()
    world.heartbeat(0)
    expect(world.journal(2)).toBe('a')
  })

  test('arrive as a chunked snapshot, with the sessions, if they were compacted', () => {
    const parameters = {
      snapshotSlots: 4,
      trailingSlots: 0,
      snapshotPieceBytes: 8,
      maxSnapshotBytesAsked: 16,
    }
    const world = new MultiPaxosScript({ parameters })
    world.elect(0)
    world.crash(2)
    for (let i = 1; i <= 9; i += 1) {
      world.write(0, `${i}`, 1, i)
      world.deliverAll()
    }
    expect(world.node(0).discardedSlot).toBe(8)
    world.restart(2)
    world.heartbeat(0)
    world.heartbeat(0)
    expect(world.journal(2)).toBe('1 2 3 4 5 6 7 8 9')
    expect(world.outputs.filter(({ output }) => output.kind === 'restored')).toEqual([
      { node: 2, output: { kind: 'restored', index: 8, term: 0 } },
    ])
    world.crash(0)
    world.elect(2, [1, 2])
    world.write(2, '9', 1, 9)
    world.deliverAll()
    expect(world.journal(2)).toBe('1 2 3 4 5 6 7 8 9')
  })

  test('lost chunks are requested again, and a silent source is abandoned', () => {
    const parameters = { snapshotSlots: 2, trailingSlots: 0, snapshotPieceBytes: 8 }
    const world = new MultiPaxosScript({ parameters })
    world.elect(0)
    world.crash(2)
    for (let i = 1; i <= 4; i += 1) {
      world.write(0, `${i}`, 1, i)
      world.deliverAll()
    }
    world.restart(2)
    world.heartbeat(0, ({ message }) => message.kind !== 'snapshot' || message.offset < 16)
    world.drop()
    expect(world.node(2).arriving?.received).toBe(16)
    world.timeout(2, 'catchUp')
    expect(world.drop()).toHaveLength(1)
    world.timeout(2, 'catchUp')
    expect(world.node(2).arriving).toBeUndefined()
    world.heartbeat(0)
    expect(world.journal(2)).toBe('1 2 3 4')
  })
})

describe('a new leader', () => {
  test('recovers values that may have been chosen, and fills the gaps with no-ops', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    for (let i = 1; i <= 3; i += 1) world.write(0, `${i}`, i, 1)
    world.drop((sent) => carries(2)(sent) || sent.to === 2)
    world.deliverAll(({ message }) => message.kind === 'accept')
    world.drop()
    world.crash(0)
    expect(world.log(1)).toEqual(['1', '-', '3'])
    world.elect(2, [1, 2])
    expect(world.log(2)).toEqual(['1', 'no-op', '3'])
    expect(world.journal(2)).toBe('1 3')
    world.heartbeat(2)
    expect(world.journal(1)).toBe('1 3')
  })

  test('takes the pvalue of the highest ballot for each slot', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.write(0, 'old', 1, 1)
    world.drop()
    world.crash(0)
    world.elect(1, [1, 2])
    world.write(1, 'new', 2, 1)
    world.deliverAll(({ to }) => to === 2)
    world.drop()
    world.crash(1)
    world.restart(0)
    world.timeout(2, 'leader')
    world.timeout(0, 'leader')
    world.deliverAll(among([0, 2]))
    expect(world.node(0).highestSeen).toBe(world.node(2).promised)
    world.elect(0, [0, 2])
    expect(world.log(0)).toEqual(['new'])
    expect(world.journal(0)).toBe('new')
  })

  test('proposes a value again in its own ballot, even if a majority holds it', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.write(0, 'a', 1, 1)
    world.deliverAll(({ to }) => to === 1)
    world.drop()
    world.crash(0)
    for (const id of [1, 2]) if (world.node(id).leaderAlive) world.timeout(id, 'leader')
    world.timeout(1, 'leader')
    world.deliverAll(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
    expect(world.node(1).role).toBe('leader')
    expect(world.node(1).executedSlot).toBe(0)
    world.deliverAll()
    expect(world.journal(1)).toBe('a')
  })

  test('serves reads only after it has executed the recovered slots', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.write(0, 'a', 1, 1)
    world.deliverAll()
    world.crash(0)
    for (const id of [1, 2]) if (world.node(id).leaderAlive) world.timeout(id, 'leader')
    world.timeout(1, 'leader')
    world.deliverAll(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
    world.read(1, 9, 1)
    world.deliverAll(({ message }) => message.kind === 'accept' && message.pvalues.length === 0)
    world.deliverAll(({ message }) => message.kind === 'accepted')
    expect(world.replyTo(9, 1)).toBeUndefined()
    world.deliverAll()
    expect(world.replyTo(9, 1)).toBe('a')
  })

  test('ignores a snapshot that arrives after it has won, and goes on sending', () => {
    const parameters = { snapshotSlots: 1, trailingSlots: 0, maxAcceptsInFlight: 1 }
    const world = new MultiPaxosScript({ parameters })
    world.elect(1)
    world.write(1, 'a', 1, 1)
    // Node 1 compacts the slot, and node 0 has only accepted it.
    world.deliverAll(among([0, 1]))
    world.drop()
    world.crash(1)
    world.restart(1)
    for (const id of [0, 1, 2]) if (world.node(id).leaderAlive) world.timeout(id, 'leader')
    world.timeout(2, 'leader')
    world.deliverAll(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
    expect(world.node(2).role).toBe('leader')
    expect(world.deliverAll(({ message }) => message.kind === 'snapshot')).toBe(1)
    world.write(2, 'b', 1, 2)
    world.deliverAll()
    expect(world.journal(2)).toBe('a b')
  })

  test('gets a snapshot instead of a promise from an acceptor that has compacted what it lacks', () => {
    const world = new MultiPaxosScript({ parameters: { snapshotSlots: 2, trailingSlots: 0 } })
    world.elect(0)
    world.crash(2)
    for (let i = 1; i <= 4; i += 1) {
      world.write(0, `${i}`, 1, i)
      world.deliverAll()
    }
    world.heartbeat(0)
    world.crash(0)
    world.restart(2)
    if (world.node(1).leaderAlive) world.timeout(1, 'leader')
    world.timeout(2, 'leader')
    const first = world.node(2).ballot
    world.deliverAll()
    expect(world.node(2).ballot).toBeGreaterThan(first)
    expect(world.node(2).role).toBe('leader')
    expect(world.journal(2)).toBe('1 2 3 4')
  })
})

describe('competing leaders', () => {
  test('leader stickiness: while a leader is alive, no acceptor promises to another', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    const { promised } = world.node(1)
    world.timeout(2, 'leader')
    world.timeout(2, 'leader')
    world.deliverAll()
    expect(world.node(1).promised).not.toBe(world.node(2).ballot)
    // Node 2's promise to itself keeps it from accepting, so the leader moves to a higher ballot.
    world.write(0, 'a', 1, 1)
    world.deliverAll()
    expect(world.node(0).role).toBe('leader')
    expect(world.node(0).ballot).toBeGreaterThan(promised)
    expect([0, 1, 2].map((id) => world.node(id).promised)).toEqual(
      Array(3).fill(world.node(0).ballot),
    )
    expect(world.replyTo(1, 1)).toBe('1')
  })

  test('a deposed leader steps down when it finds out, and serves no reads meanwhile', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.elect(1, [1, 2])
    world.write(1, 'a', 1, 1)
    world.deliverAll(among([1, 2]))
    world.drop()
    world.read(0, 9, 1)
    expect(world.replyTo(9, 1)).toBeUndefined()
    world.deliverAll()
    expect(world.node(0).role).toBe('replica')
    expect(world.replyTo(9, 1)).toBe('not the leader')
  })

  test('CheckQuorum: a leader that hears from no majority steps down', () => {
    const world = new MultiPaxosScript()
    world.elect(0)
    world.timeout(0, 'quorum')
    expect(world.node(0).role).toBe('leader')
    world.timeout(0, 'quorum')
    expect(world.node(0).role).toBe('replica')
    world.write(0, 'a', 1, 1)
    expect(world.replyTo(1, 1)).toBe('no leader')
  })
})

describe('when all nodes have crashed', () => {
  test('each re-executes the values that it knew to be chosen, and the next leader recovers the rest', () => {
    const world = new MultiPaxosScript({ parameters: { snapshotSlots: 3, trailingSlots: 0 } })
    world.elect(0)
    for (let i = 1; i <= 5; i += 1) {
      world.write(0, `${i}`, 1, i)
      world.deliverAll()
    }
    for (const id of [0, 1, 2]) world.crash(id)
    for (const id of [0, 1, 2]) world.restart(id)
    expect(world.journal(0)).toBe('1 2 3 4')
    world.elect(1)
    expect(world.journal(1)).toBe('1 2 3 4 5')
    world.write(1, '5', 1, 5)
    world.write(1, '6', 1, 6)
    world.deliverAll()
    expect(world.journal(1)).toBe('1 2 3 4 5 6')
  })

  test('a single node chooses values by itself', () => {
    const world = new MultiPaxosScript({ nodes: 1, parameters: { maxAcceptsInFlight: 1 } })
    world.timeout(0, 'leader')
    for (let i = 1; i <= 3; i += 1) world.write(0, `${i}`, i, 1)
    world.read(0, 9, 1)
    expect(world.replyTo(9, 1)).toBe('1 2 3')
  })
})

test.each([
  ['little', 1, 'leader'],
  ['more than a promise can carry', 9 << 20, 'candidate'],
])('a node that lacks %s campaigns, and gets what it lacks', (_what, bytes, role) => {
  const world = new MultiPaxosScript()
  world.elect(0)
  world.write(0, 'a'.repeat(bytes), 1, 1)
  world.deliverAll(among([0, 1]))
  world.timeout(0, 'heartbeat')
  world.deliverAll(among([0, 1]))
  world.drop()
  for (const node of [1, 2, 2]) world.timeout(node, 'leader')
  world.deliverAll(among([1, 2]))
  expect(world.node(2).role).toBe(role)
  if (role !== 'leader') world.elect(1, [1, 2])
  for (let beat = 0; beat < 3; beat += 1) world.heartbeat(role === 'leader' ? 2 : 1)
  expect(world.journal(2)).toHaveLength(bytes)
})
