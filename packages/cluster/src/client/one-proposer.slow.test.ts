import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { clientOf } from '../testing/library-clients.ts'
import { startMysticeti } from './testing/mysticeti-cluster.ts'

/** How often a text occurs in the files of a directory. */
function occurrences(directory: string, text: string): number {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((file) => readFileSync(join(file.parentPath, file.name), 'latin1').split(text).length - 1)
    .reduce((sum, count) => sum + count, 0)
}

test('a write is in one block, and survives when all nodes are killed', async () => {
  const { cluster, ports, keys } = await startMysticeti()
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
