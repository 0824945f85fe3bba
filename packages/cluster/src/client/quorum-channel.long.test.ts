import { expect, test } from 'vitest'
import {
  startByzantineCluster,
  testForgedReplies,
  testReplayedWrite,
} from './testing/quorum-channel-tests.ts'

testForgedReplies('pbft', 'forges-requests')

for (const protocol of ['tendermint', 'hotstuff']) {
  testForgedReplies(protocol, 'equivocates')
  testForgedReplies(protocol, 'forges-requests')
  testReplayedWrite(protocol)
}

test('two Byzantine nodes of four can deceive the client', async () => {
  const { client } = await startByzantineCluster('pbft', [0, 1])
  expect(await client.get('k')).toBe('lie')
})

test.each(['pbft', 'tendermint', 'hotstuff'])(
  '%s: a node that was down catches up, and nothing is lost when all are killed',
  async (protocol) => {
    const { cluster, client } = await startByzantineCluster(protocol, [])
    await client.put('k', '')
    await cluster.kill(3)
    for (let i = 0; i < 15; i += 1) await client.put('k', '')
    await cluster.startNode(3)
    await cluster.kill(0)
    await client.put('k', 'x'.repeat(60_000))
    await Promise.all(cluster.nodes.map((node) => cluster.restart(node)))
    expect((await client.entry('k'))?.version).toBe(17)
  },
)
