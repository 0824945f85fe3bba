import { expect, test } from 'vitest'
import { Checkpoint } from '../../bft-log/checkpoints.ts'
import { Simplex } from '../simplex.ts'
import { ScriptedReplicas, skip } from '../testing/scripted-replicas.ts'
import { Block } from './messages.ts'

/** Nodes 1 to 3 commit these lines while node 0 is down. */
function withoutNode0(lines: string, parameters = {}): ScriptedReplicas {
  const cluster = new ScriptedReplicas(Simplex, 4, parameters)
  cluster.crash(0)
  for (const [client, line] of lines.split('').entries()) {
    cluster.write(line, client)
    cluster.deliverAll()
    while (cluster.node(1).isBusy) {
      for (const id of [1, 2, 3]) cluster.timeout(id, 'view')
      cluster.deliverAll()
    }
  }
  return cluster
}

test('a node that was down fetches the final blocks when it starts, though the others are idle', () => {
  const cluster = withoutNode0('abcde', { maxViewsPerReply: 2 })
  cluster.restart(0)
  const sizes: number[] = []
  for (let sent = cluster.deliver(); sent !== undefined; sent = cluster.deliver()) {
    if (sent.message.kind === 'blocks') sizes.push(sent.message.blocks.length)
  }
  expect(cluster.journal(0)).toBe(cluster.journal(1))
  expect(Math.max(...sizes)).toBe(2)
  expect(cluster.node(0).view).toBe(cluster.node(1).view)
  expect(cluster.host(0).timers.size).toBe(0)
})

test('checkpoints bound the state, and a node that is behind one gets the state instead', () => {
  const cluster = withoutNode0('abcdefghij', { checkpointBlocks: 4 })
  const { blocks, certificates, signed, tallies } = cluster.node(1)
  expect(blocks.size).toBeLessThan(4)
  expect([certificates.size, signed.size, tallies.size]).toEqual([0, 0, 0])
  cluster.restart(0)
  cluster.deliverAll()
  expect(cluster.outputs.some(({ node, output }) => node === 0 && output.kind === 'restored')).toBe(
    true,
  )
  expect(cluster.journal(0)).toBe(cluster.journal(1))
  cluster.restart(0)
  expect(cluster.journal(0)).toBe(cluster.journal(1))
})

test('a state needs the signatures of f + 1 nodes, for exactly its content and position', () => {
  const cluster = withoutNode0('abcde', { checkpointBlocks: 4 })
  const stable = cluster.node(1).checkpoint as Checkpoint
  cluster.restart(0)
  cluster.deliverAll(({ message }) => message.kind !== 'fetchBlocks')
  for (const change of [
    { votes: stable.votes.slice(0, 1) },
    { content: stable.content.subarray(1) },
    { data: stable.data.subarray(1) },
    { position: stable.position + 4 },
  ]) {
    cluster.receive(1, { kind: 'snapshot', checkpoint: Checkpoint({ ...stable, ...change }) })
  }
  expect(cluster.node(0).executed.height).toBe(0)
  cluster.receive(1, { kind: 'snapshot', checkpoint: stable })
  expect(cluster.node(0).executed.height).toBe(stable.position)
})

test('a wrong signature does not make a checkpoint stable', () => {
  const cluster = new ScriptedReplicas(Simplex, 4, { checkpointBlocks: 4 })
  for (const client of [1, 2, 3, 4]) {
    if (cluster.node(0).candidate === undefined) cluster.write('a', client)
    cluster.deliverAll(({ message }) => message.kind !== 'checkpointVote')
  }
  cluster.receive(1, { kind: 'checkpointVote', position: 4, signature: new Uint8Array(64) })
  expect(cluster.node(0).checkpoint).toBeUndefined()
  cluster.deliver(({ from, to }) => from === 2 && to === 0)
  expect(cluster.node(0).checkpoint?.votes.map(({ node }) => node)).toEqual([0, 2])
})

test('a final block replaces the proposal that the node voted for, and forged blocks do not', () => {
  const cluster = new ScriptedReplicas(Simplex, 4)
  const [voted, final] = [cluster.block(1, 'a'), cluster.block(1, 'b')]
  cluster.propose(voted)
  cluster.certify('finalisation', final)
  expect(cluster.sentTo(1)).toContain('fetchBlocks 1')
  cluster.receive(1, { kind: 'blocks', blocks: [voted] })
  cluster.receive(1, { kind: 'blocks', blocks: [Block({ ...voted, id: final.id })] })
  expect([cluster.journal(0), ...cluster.sentTo(1)]).toEqual([''])
  cluster.timeout(0, 'fetch')
  expect(cluster.sentTo(2)).toEqual(['fetchBlocks 1'])
  cluster.receive(2, { kind: 'blocks', blocks: [final] })
  expect(cluster.journal(0)).toBe('b')
})

test('a late proposal ends a fetch, and later finalisations do not postpone its execution', () => {
  const cluster = new ScriptedReplicas(Simplex, 4)
  const first = cluster.block(1, 'a')
  cluster.certify('finalisation', first)
  cluster.certify('finalisation', cluster.block(2, 'b', first))
  cluster.drop()
  cluster.propose(first)
  expect(cluster.journal(0)).toBe('a')
  expect(cluster.sentTo()).toEqual(['fetchBlocks 2'])
})

test('a node sends the certificates that another lacks, up to a limit', () => {
  const cluster = new ScriptedReplicas(Simplex, 4, { maxViewsPerReply: 2 })
  cluster.certify('finalisation', cluster.block(1, 'a'))
  for (const view of [2, 3, 4, 5, 6]) cluster.certify('nullification', skip(view))
  const answerTo = (message: Parameters<typeof cluster.receive>[1]) => {
    cluster.drop()
    cluster.receive(1, message)
    return cluster.sentTo()
  }
  expect(answerTo({ kind: 'fetchCertificates', view: 4, finalised: 1 })).toEqual([
    'nullification 3',
    'nullification 4',
  ])
  expect(answerTo({ kind: 'fetchCertificates', view: 1, finalised: 0 })).toEqual(['finalisation 1'])
  const status = { kind: 'status', requests: [] } as const
  expect(answerTo({ ...status, view: 6, finalised: 1 })).toEqual(['nullification 6'])
  expect(answerTo({ ...status, view: 7, finalised: 0 })).toEqual(['finalisation 1'])
  expect(answerTo({ ...status, view: 7, finalised: 1 })).toEqual([])
})
