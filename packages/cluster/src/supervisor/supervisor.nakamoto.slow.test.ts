import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { startCluster } from '../testing/start-cluster.ts'
import { blocksAt, heightOf } from './testing/chain-queries.ts'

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
  const all = cluster.nodes
  await blocksAt(cluster, all, 3)

  await cluster.cut(0, 1)
  await cluster.cut(0, 2)
  const before = Math.max(...(await Promise.all(all.map((node) => heightOf(cluster, node)))))
  // The chains diverge from here, because no block crosses the partition.
  const apart = await blocksAt(cluster, all, before + 3)
  expect(apart[0]).not.toBe(apart[1])

  await cluster.heal(0, 1)
  await cluster.heal(0, 2)
  let agreed = new Set(apart)
  while (agreed.size > 1) {
    await sleep(100)
    agreed = new Set(await blocksAt(cluster, all, before + 3))
  }

  // A block with six confirmations is final for practical purposes, even across a crash.
  await blocksAt(cluster, all, before + 9)
  const deep = await blocksAt(cluster, all, before + 3)
  expect(new Set(deep).size).toBe(1)
  await Promise.all(all.map((node) => cluster.kill(node)))
  await Promise.all(all.map((node) => cluster.startNode(node)))
  expect(await blocksAt(cluster, all, before + 3)).toEqual(deep)
  expect(await cluster.sendLine(0, 'balance 0')).toMatch(/^ok \d+ \d+$/)
})
