import { describe, expect, test } from 'vitest'
import { Simplex } from './simplex.ts'
import { ScriptedReplicas, skip } from './testing/scripted-replicas.ts'

/** Node 0 of four has voted for the block of view 1. */
function afterVote() {
  const cluster = new ScriptedReplicas(Simplex, 4, { deltaMs: 10 })
  const block = cluster.block(1, 'a')
  cluster.propose(block)
  expect(cluster.sentTo()).toEqual(['vote 1'])
  return { cluster, block }
}

test.each([
  [1, 1],
  [3, 3],
  [4, 3],
  [5, 4],
  [6, 5],
  [7, 5],
])('a quorum of %d nodes is %d', (nodes, quorum) => {
  expect(new ScriptedReplicas(Simplex, nodes).node(0).signaturesNeeded('notarisation')).toBe(quorum)
})

test('a request is committed everywhere, and then the nodes are silent', () => {
  const cluster = new ScriptedReplicas(Simplex, 4)
  cluster.write('a', 1)
  cluster.deliverAll()
  expect(cluster.nodes.map((id) => cluster.journal(id))).toEqual(['a', 'a', 'a', 'a'])
  expect(cluster.replies).toHaveLength(4)
  expect(cluster.hosts.map(({ timers }) => timers.size)).toEqual([0, 0, 0, 0])
})

describe('a node', () => {
  test('votes only for the first proposal of a view, even after a crash', () => {
    const { cluster } = afterVote()
    cluster.restart(0)
    cluster.drop()
    cluster.propose(cluster.block(1, 'b'))
    expect(cluster.sentTo()).toEqual([])
  })

  test('forwards a notarisation, sends finalize and enters the next view', () => {
    const { cluster, block } = afterVote()
    cluster.say([1, 1], 'vote', block)
    cluster.say([2], 'vote', cluster.block(1, 'b'))
    expect(cluster.sentTo()).toEqual([])
    cluster.say([3], 'vote', block)
    expect(cluster.sentTo()).toEqual(['notarisation 1', 'finalize 1'])
    expect(cluster.node(0).view).toBe(2)
  })

  test('commits on a quorum of finalize, not on a notarisation', () => {
    const { cluster, block } = afterVote()
    cluster.say([1, 2], 'vote', block)
    cluster.say([1], 'finalize', block)
    expect(cluster.journal(0)).toBe('')
    cluster.say([2], 'finalize', block)
    expect(cluster.journal(0)).toBe('a')
  })

  test('sends nullify after 3Δ although it has voted, and then never sends finalize', () => {
    const { cluster, block } = afterVote()
    expect(cluster.host(0).timers.get('view')).toBe(30_000)
    cluster.timeout(0, 'view')
    expect(cluster.sentTo()).toEqual(['status 1', 'vote 1', 'nullify 1'])
    cluster.restart(0)
    cluster.drop()
    cluster.say([1, 2], 'vote', block)
    expect(cluster.sentTo()).toEqual(['notarisation 1'])
  })

  test('leaves a view on a quorum of nullify', () => {
    const { cluster } = afterVote()
    cluster.say([1, 2], 'nullify', skip(1))
    expect(cluster.node(0).view).toBe(1)
    cluster.say([3], 'nullify', skip(1))
    expect(cluster.sentTo()).toEqual(['nullification 1'])
    expect(cluster.node(0).view).toBe(2)
  })

  test('counts its own vote only once it is on disk', () => {
    const cluster = new ScriptedReplicas(Simplex, 4)
    cluster.autoSync = false
    const block = cluster.block(1, 'a')
    cluster.propose(block)
    cluster.say([1, 2], 'vote', block)
    cluster.sync(0, 1)
    expect(cluster.node(0).view).toBe(1)
    cluster.sync(0)
    expect(cluster.node(0).view).toBe(2)
  })
})

test('a notarised block that is not finalised is committed by an empty child', () => {
  const cluster = new ScriptedReplicas(Simplex, 4)
  cluster.write('a', 1)
  cluster.deliverAll(({ message }) => !(message.kind === 'finalize' && message.view === 1))
  expect(cluster.journal(0)).toBe('a')
  expect(cluster.node(0).blocks.get(2)?.requests).toEqual([])
})
