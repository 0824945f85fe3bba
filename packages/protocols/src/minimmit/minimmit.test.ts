import { describe, expect, test } from 'vitest'
import { ScriptedReplicas, skip } from '../simplex/testing/scripted-replicas.ts'
import { Minimmit } from './minimmit.ts'

const six = () => new ScriptedReplicas(Minimmit, 6, { deltaMs: 10 })

/** Node 0 of six has voted for the block of view 1. */
function afterVote() {
  const cluster = six()
  const block = cluster.block(1, 'a')
  cluster.propose(block)
  expect(cluster.sentTo()).toEqual(['vote 1'])
  return { cluster, block }
}

test.each([
  [1, 1, 1],
  [5, 1, 5],
  [6, 3, 5],
  [10, 3, 9],
  [11, 5, 9],
])('with %d nodes, M is %d and L is %d', (nodes, small, large) => {
  const node = new ScriptedReplicas(Minimmit, nodes).node(0)
  expect(node).toMatchObject({ smallQuorum: small, largeQuorum: large })
})

test('there is no finalize message', () => {
  expect(Minimmit.schema.message.kinds).not.toContain('finalize')
})

test('M votes end the view, and L votes commit after the node has left it', () => {
  const { cluster, block } = afterVote()
  cluster.say([1, 2], 'vote', block)
  expect(cluster.sentTo()).toEqual(['notarisation 1'])
  expect(cluster.node(0).view).toBe(2)
  cluster.say([3], 'vote', block)
  expect(cluster.journal(0)).toBe('')
  cluster.say([4], 'vote', block)
  expect(cluster.journal(0)).toBe('a')
})

describe('after 2Δ', () => {
  test('a node that has not voted sends nullify, and then never votes in that view', () => {
    const cluster = six()
    cluster.write('b', 9, [0])
    expect(cluster.host(0).timers.get('view')).toBe(20_000)
    cluster.timeout(0, 'view')
    const block = cluster.block(1, 'a')
    cluster.propose(block)
    cluster.certify('notarisation', block)
    expect(cluster.sentTo()).toEqual(['status 1', 'nullify 1', 'notarisation 1'])
  })

  test('a node that has voted only repeats its vote', () => {
    const { cluster } = afterVote()
    cluster.timeout(0, 'view')
    expect(cluster.sentTo()).toEqual(['status 1', 'vote 1'])
  })
})

describe('a node that has voted', () => {
  test('sends nullify once M different nodes contradict it, and only once', () => {
    const { cluster, block } = afterVote()
    cluster.say([1], 'vote', block)
    cluster.say([2], 'vote', cluster.block(1, 'b'))
    cluster.say([3], 'vote', cluster.block(1, 'c'))
    cluster.say([3], 'nullify', skip(1))
    expect(cluster.sentTo()).toEqual([])
    cluster.say([4], 'vote', cluster.block(1, 'b'))
    cluster.say([5], 'vote', cluster.block(1, 'c'))
    expect(cluster.sentTo()).toEqual(['nullify 1'])
  })

  test('does not vote for another block that is notarised, but accepts its child', () => {
    const { cluster, block } = afterVote()
    const other = cluster.block(1, 'b')
    cluster.say([1, 2], 'vote', block)
    cluster.say([3, 4, 5], 'vote', other)
    cluster.propose(cluster.block(2, 'c', other))
    expect(cluster.sentTo()).toEqual(['notarisation 1', 'notarisation 1', 'vote 2'])
  })
})

test('a node votes for a block whose notarisation overtakes the proposal', () => {
  const cluster = six()
  cluster.say([1, 2, 3], 'vote', cluster.block(1, 'a'))
  expect(cluster.sentTo()).toEqual(['notarisation 1', 'vote 1'])
})
