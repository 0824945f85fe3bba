import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { clientOf } from '../testing/library-clients.ts'
import { startCluster } from '../testing/start-cluster.ts'

async function start(parameters: Record<string, number> = {}) {
  const cluster = await startCluster({
    protocol: 'mysticeti',
    nodes: 4,
    parameters: { leaderTimeoutMs: 100, fetchTimeoutMs: 100, ...parameters },
  })
  const ports = cluster.clientAddresses.map(({ port }) => port)
  const keys = cluster.keysDirectory as string
  return { cluster, ports, keys }
}

/** How often a text occurs in the files of a directory. */
function occurrences(directory: string, text: string): number {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((file) => readFileSync(join(file.parentPath, file.name), 'latin1').split(text).length - 1)
    .reduce((sum, count) => sum + count, 0)
}

test('a write is in one block, and survives when all nodes are killed', async () => {
  const { cluster, ports, keys } = await start()
  const patient = clientOf(ports, { keys, attemptTimeoutMs: 60_000 })
  // This opens all four connections, so that every node awaits the write before it can run.
  await patient.status()
  await patient.put('k', 'the only copy')
  await Promise.all(cluster.nodes.map((node) => cluster.kill(node)))
  const copies = cluster.nodes.map((node) =>
    occurrences(cluster.directoryOf(node), 'the only copy'),
  )
  expect(Math.max(...copies)).toBe(1)

  // The other three are a quorum, whichever of them holds the write and whichever node the client tries first.
  await Promise.all([1, 2, 3].map((node) => cluster.startNode(node)))
  expect(await clientOf(ports, { keys }).get('k')).toBe('the only copy')
})

test.runIf(process.env.QUORATE_LONG_TESTS)(
  'writes go on while any one node is down, and that node then catches up from a checkpoint',
  async () => {
    const { cluster, ports, keys } = await start({ checkpointRounds: 8, gcDepth: 4 })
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
  },
)
