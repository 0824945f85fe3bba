import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../testing/start-cluster.ts'
import { blocksAt, maxHeightOf } from './testing/chain-queries.ts'

test('three mining processes converge after a partition heals, and keep their chain when killed', async () => {
  const cluster = await startCluster({
    protocol: 'nakamoto',
    nodes: 3,
    // Two hashes per block on average, and three miners that try four times per second.
    parameters: { chain: 1, requestTimeoutMs: 500, staleTipSpacings: 0.01 },
    hashesPerSecond: 4,
    // Makes the nodes restart from checkpoints.
    checkpointBytes: 500,
    allowFaults: true,
  })
  const client = cluster.connect({ timeoutMs: 30_000, attemptTimeoutMs: 30_000 })
  onTestFinished(() => client.close())
  const all = cluster.endpoints
  await blocksAt(client, all, 3)

  await cluster.cut(0, 1)
  await cluster.cut(0, 2)
  const before = await maxHeightOf(client)
  // The chains diverge from here, because no block crosses the partition.
  const apart = await blocksAt(client, all, before + 3)
  expect(apart[0]).not.toBe(apart[1])

  await cluster.heal(0, 1)
  await cluster.heal(0, 2)
  let agreed = new Set(apart)
  while (agreed.size > 1) {
    await sleep(100)
    agreed = new Set(await blocksAt(client, all, before + 3))
  }

  // A block with six confirmations is final for practical purposes, even across a crash.
  await blocksAt(client, all, before + 9)
  const deep = await blocksAt(client, all, before + 3)
  expect(new Set(deep).size).toBe(1)
  await Promise.all(cluster.nodes.map((node) => cluster.kill(node)))
  await Promise.all(cluster.nodes.map((node) => cluster.startNode(node)))
  expect(await blocksAt(client, all, before + 3)).toEqual(deep)
})
