import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import type { Message } from './raft.messages.ts'
import { type InFlight, ScriptedCluster } from './testing/scripted-cluster.ts'

const isChunk = ({ message }: InFlight): boolean => message.kind === 'installSnapshot'
const chunkOf = ({ message }: InFlight) => message as Message<'installSnapshot'>

/** Server 2 is partitioned while the others write so much that they compact the entries it lacks. */
function leftBehind(parameters: { readonly [name: string]: number } = {}): ScriptedCluster {
  const cluster = new ScriptedCluster({
    nodes: 3,
    parameters: { snapshotEntries: 5, trailingEntries: 0, snapshotChunkBytes: 16, ...parameters },
  })
  cluster.elect(0)
  for (let i = 1; i <= 20; i += 1) {
    cluster.write(0, `${i}`, 1, i)
    cluster.deliverAll(among([0, 1]))
    cluster.drop()
  }
  return cluster
}

const journal = Array.from({ length: 20 }, (_, i) => `${i + 1}`).join(' ')

describe('log compaction (§5.1)', () => {
  test('a server discards the entries that its snapshot covers', () => {
    const cluster = leftBehind()
    expect(cluster.node(0).snapshotIndex).toBe(20)
    expect(cluster.node(0).discardedIndex).toBe(20)
    expect(cluster.node(0).log.length).toBe(1)
    expect(cluster.journal(0)).toBe(journal)
  })

  test('a part of the log before the snapshot stays, for followers that are a little behind', () => {
    const cluster = leftBehind({ trailingEntries: 3 })
    expect(cluster.node(0).snapshotIndex).toBe(20)
    expect(cluster.node(0).discardedIndex).toBe(17)
  })

  test('a server that restarts begins with its snapshot, and commits the rest again', () => {
    const cluster = leftBehind()
    cluster.crash(1)
    cluster.restart(1)
    expect(cluster.node(1).commitIndex).toBe(cluster.node(1).snapshotIndex)
    cluster.crash(0)
    cluster.restart(0)
    expect(cluster.node(0).commitIndex).toBe(20)
    cluster.elect(0, [0, 1])
    expect(cluster.journal(0)).toBe(journal)
  })
})

describe('InstallSnapshot (§5.1, figure 5.3)', () => {
  test('a follower that needs compacted entries gets a snapshot in chunks, and then the log', () => {
    const cluster = leftBehind()
    cluster.timeout(0, 'heartbeat')
    let chunks = 0
    for (let sent = cluster.deliver(); sent !== undefined; sent = cluster.deliver()) {
      if (isChunk(sent)) chunks += 1
    }
    expect(chunks).toBeGreaterThan(3)
    expect(cluster.node(2).snapshotIndex).toBe(20)
    cluster.heartbeat(0)
    expect(cluster.journal(2)).toBe(journal)
    expect(
      cluster.outputs.some(({ node, output }) => node === 2 && output.kind === 'restored'),
    ).toBe(true)
  })

  test('chunks may be lost, duplicated and reordered', () => {
    const cluster = leftBehind()
    let turn = 0
    for (let beats = 0; beats < 40 && cluster.journal(2) !== journal; beats += 1) {
      cluster.timeout(0, 'heartbeat')
      while (cluster.inFlight.length > 0) {
        turn += 1
        const index = (turn * 7) % cluster.inFlight.length
        const sent = cluster.inFlight[index] as InFlight
        if (isChunk(sent) && turn % 3 === 0) cluster.hand(sent)
        if (isChunk(sent) && turn % 4 === 0) cluster.inFlight.splice(index, 1)
        else cluster.deliverAt(index)
      }
    }
    expect(cluster.journal(2)).toBe(journal)
  })

  test('chunks are pipelined within the inflight window', () => {
    const cluster = leftBehind({ maxBytesInFlight: 40 })
    cluster.timeout(0, 'heartbeat')
    cluster.deliver(({ to }) => to === 2)
    cluster.deliver(({ from }) => from === 2)
    expect(cluster.inFlight.filter(isChunk).map((sent) => chunkOf(sent).offset)).toEqual([
      0, 16, 32,
    ])
  })

  test('late or duplicate replies cause no chunk to be resent', () => {
    const cluster = leftBehind({ maxBytesInFlight: 64 })
    cluster.timeout(0, 'heartbeat')
    const late: InFlight[] = []
    let chunks = 0
    for (let sent = cluster.deliver(); sent !== undefined; sent = cluster.deliver()) {
      if (isChunk(sent)) chunks += 1
      if (sent.message.kind !== 'installSnapshotReply') continue
      late.push(sent)
      for (const answer of late) cluster.hand(answer)
    }
    expect(cluster.node(2).snapshotIndex).toBe(20)
    const { length } = cluster.node(2).snapshot?.content ?? []
    expect(chunks).toBe(Math.ceil((length as number) / 16))
  })

  test('a follower that restarts during the transfer receives the whole snapshot again', () => {
    const cluster = leftBehind({ maxBytesInFlight: 16 })
    cluster.timeout(0, 'heartbeat')
    cluster.deliverUntil(() => (cluster.node(2).arrivingSnapshot?.received ?? 0) >= 48)
    cluster.crash(2)
    cluster.restart(2)
    for (let beats = 0; beats < 5; beats += 1) cluster.heartbeat(0)
    expect(cluster.journal(2)).toBe(journal)
  })

  test('a snapshot taken meanwhile does not interrupt the one being sent, and the log after it stays', () => {
    const cluster = leftBehind({ maxBytesInFlight: 16 })
    cluster.timeout(0, 'heartbeat')
    cluster.deliverUntil(() => (cluster.node(2).arrivingSnapshot?.received ?? 0) >= 16)
    for (let i = 21; i <= 40; i += 1) {
      cluster.write(0, `${i}`, 1, i)
      cluster.deliverAll(among([0, 1]))
    }
    expect(cluster.node(0).snapshotIndex).toBeGreaterThan(20)
    expect(cluster.node(0).discardedIndex).toBe(20)
    cluster.deliverAll()
    expect(cluster.node(2).snapshotIndex).toBeGreaterThanOrEqual(20)
    cluster.heartbeat(0)
    expect(cluster.journal(2)).toBe(cluster.journal(0))
    const restored = cluster.outputs.filter(({ output }) => output.kind === 'restored')
    expect(restored.length).toBe(1)
  })

  test('the transfer to a silent follower is aborted, and does not block compaction', () => {
    const cluster = leftBehind({ maxBytesInFlight: 16 })
    cluster.timeout(0, 'heartbeat')
    cluster.deliverUntil(() => (cluster.node(2).arrivingSnapshot?.received ?? 0) >= 16)
    cluster.deliverAll(among([0, 1]))
    cluster.drop()
    for (let checks = 0; checks < 2; checks += 1) {
      cluster.heartbeat(0, [0, 1])
      cluster.timeout(0, 'quorum')
    }
    expect(cluster.node(0).flows[2]?.state).toBe('probe')
    for (let i = 21; i <= 40; i += 1) {
      cluster.write(0, `${i}`, 1, i)
      cluster.deliverAll(among([0, 1]))
      cluster.drop()
    }
    expect(cluster.node(0).discardedIndex).toBe(cluster.node(0).snapshotIndex)
    for (let beats = 0; beats < 3; beats += 1) cluster.heartbeat(0)
    expect(cluster.journal(2)).toBe(cluster.journal(0))
  })

  test('a snapshot of entries that a follower has already committed changes nothing', () => {
    const cluster = leftBehind()
    cluster.timeout(0, 'heartbeat')
    cluster.deliverUntil(() => cluster.inFlight.some(isChunk))
    const chunks = cluster.inFlight.filter(isChunk)
    cluster.deliverAll()
    cluster.write(0, 'more', 1, 21)
    cluster.deliverAll()
    cluster.heartbeat(0)
    const before = cluster.host(2).records.length
    for (const chunk of chunks) cluster.hand(chunk)
    cluster.deliverAll()
    expect(cluster.host(2).records.length).toBe(before)
    expect(cluster.journal(2)).toBe(`${journal} more`)
  })
})

describe('a snapshot that becomes obsolete while it is written is not installed', () => {
  /** Server 2 is writing a snapshot with `a`. The AppendEntries with `a` and `b` are delayed. */
  function writing(): { cluster: ScriptedCluster; delayed: InFlight[] } {
    const parameters = { snapshotEntries: 2, trailingEntries: 0, snapshotMs: 1 }
    const cluster = new ScriptedCluster({ nodes: 3, parameters })
    cluster.elect(0)
    for (const [i, body] of ['a', 'b'].entries()) {
      cluster.write(0, body, 1, i + 1)
      cluster.deliverAll(among([0, 1]))
    }
    cluster.heartbeat(0, [0, 1])
    const delayed = cluster.drop()
    cluster.timeout(0, 'snapshot')
    cluster.heartbeat(0)
    expect(cluster.node(2).pendingSnapshot).toMatchObject({
      snapshot: { index: 2 },
      receivedInTerm: 1,
    })
    return { cluster, delayed }
  }

  test('if delayed entries have been committed beyond it', () => {
    const { cluster, delayed } = writing()
    for (const sent of delayed) cluster.hand(sent)
    cluster.timeout(2, 'snapshot')
    expect(cluster.journal(2)).toBe('a b')
    expect(cluster.node(2).commitIndex).toBe(3)
  })

  test('if a new term has begun', () => {
    const { cluster } = writing()
    cluster.step(2, (node) => node.startElection(false))
    cluster.timeout(2, 'snapshot')
    expect(cluster.node(2).snapshot).toBeUndefined()
  })
})
