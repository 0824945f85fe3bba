import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { describe, expect, onTestFinished, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { isUpgradedDirectory } from '../members/member-identity.ts'
import { readBackup } from '../storage/backup-file.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { Supervisor } from './supervisor.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
/** The commit of version 0.2.0. */
const release = '3da3959'
const hasRelease = spawnSync('git', ['cat-file', '-e', release], { cwd: root }).status === 0

/** Writes a node program that runs version 0.2.0 if its last word is `old`, and this version otherwise. */
function programOfBothVersions(): URL {
  const folder = temporaryDirectory()
  const archive = execFileSync('git', ['archive', release, 'packages/core', 'packages/cluster'], {
    cwd: root,
    maxBuffer: 1 << 28,
  })
  execFileSync('tar', ['-x'], { cwd: folder, input: archive })
  mkdirSync(join(folder, 'node_modules/@quorate'), { recursive: true })
  symlinkSync(join(folder, 'packages/core'), join(folder, 'node_modules/@quorate/core'))
  for (const name of ['pino', 'devalue'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name))
  const mainIn = (top: string) =>
    JSON.stringify(pathToFileURL(join(top, 'packages/cluster/src/node-main.ts')))
  const program = join(folder, 'packages/cluster/either.ts')
  writeFileSync(
    program,
    `await import(process.argv.pop() === 'old' ? ${mainIn(folder)} : ${mainIn(root)})`,
  )
  return pathToFileURL(program)
}

describe.runIf(hasRelease)('a rolling upgrade from 0.2.0 (needs the git history)', () => {
  test.each(['raft', 'multi-paxos'])(
    'of %s fails no request, and ends by locking old nodes out',
    async (protocol) => {
      const versions = ['old', 'old', 'old']
      const cluster = await Supervisor.start({
        protocol,
        nodes: 3,
        // Nodes of each version then take snapshots and send them to the other.
        parameters:
          protocol === 'raft'
            ? { snapshotEntries: 30, trailingEntries: 0 }
            : { snapshotSlots: 30, trailingSlots: 0 },
        program: programOfBothVersions(),
        flags: (node) => [versions[node] as string],
      })
      const client = cluster.connect({ timeoutMs: 60_000 })
      onTestFinished(async () => {
        await client.close()
        await cluster.stop()
      })
      const lock = await client.lock('job', { ttlSeconds: 60 })
      const changes = await client.watch('count')
      let count = 0
      let isRunning = true
      const load = (async () => {
        for (; isRunning; count += 1) {
          const expected = count === 0 ? undefined : String(count)
          expect(await client.compareAndSet('count', expected, String(count + 1))).toBe(true)
          expect((await changes.next()).value?.value).toBe(String(count + 1))
          await (await client.lease(60)).revoke()
        }
      })()
      const progress = async () => {
        const goal = count + 20
        await Promise.race([load, eventually(() => expect(count).toBeGreaterThan(goal))])
      }
      const hashOf = async (endpoint: string, revision: number) => {
        const request = { method: 'POST', body: JSON.stringify({ revision }) }
        const response = await fetch(`http://${endpoint}/v3/maintenance/hashkv`, request)
        expect(response.status).toBe(200)
        return ((await response.json()) as { hash: number }).hash
      }
      const upgraded = () =>
        cluster.nodes.map((node) => isUpgradedDirectory(cluster.directoryOf(node)))
      const runAs = async (node: number, version: string) => {
        await cluster.stopNode(node)
        await progress()
        versions[node] = version
        await cluster.startNode(node)
        const { revision } = await client.put('marker', version)
        const hashes = await eventually(() =>
          Promise.all(cluster.endpoints.map((endpoint) => hashOf(endpoint, revision))),
        )
        expect(new Set(hashes).size).toBe(1)
      }

      const backup: Uint8Array[] = []
      for await (const chunk of client.backupFile()) backup.push(chunk)
      expect(readBackup(backup).info).toEqual({ cluster: '', isLocal: false })
      await runAs(0, 'new')
      await runAs(1, 'new')
      // Until the last node is upgraded, any node can go back.
      await runAs(0, 'old')
      await runAs(2, 'new')
      expect(upgraded()).toEqual([false, false, false])
      await runAs(0, 'new')
      await eventually(() => expect(upgraded()).toEqual([true, true, true]))
      await expect(runAs(1, 'old')).rejects.toThrow('has format 3')
      isRunning = false
      await load
      expect(lock.signal.aborted).toBe(false)
    },
  )
})
