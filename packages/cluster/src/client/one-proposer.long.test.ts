import { expect, test } from 'vitest'
import { clientOf } from '../testing/library-clients.ts'
import { startMysticeti } from './testing/mysticeti-cluster.ts'

test('writes go on while any one node is down, and that node then catches up from a checkpoint', async () => {
  const { cluster, ports, keys } = await startMysticeti({ checkpointRounds: 8, gcDepth: 4 })
  const client = clientOf(ports, { keys })
  // One of these is the node that the client submits to. Each is needed for a quorum once the next is down.
  for (const node of cluster.nodes) {
    await cluster.kill(node)
    for (let i = 0; i < 4; i += 1) await client.put('k', `${node} ${i}`)
    await cluster.startNode(node)
  }
  await client.put('k', 'x'.repeat(60_000))
  await Promise.all(cluster.nodes.map((node) => cluster.restart(node)))
  expect((await client.entry('k'))?.version).toBe(17)
})
