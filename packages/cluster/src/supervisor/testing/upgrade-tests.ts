import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import type { Client } from '../../client/client.ts'
import { eventually } from '../../etcd/testing/eventually.ts'
import { isUpgradedDirectory } from '../../members/member-identity.ts'
import { freePorts } from '../../runtime/free-ports.ts'
import { readBackup } from '../../storage/backup-file.ts'
import { logFormatOf } from '../../storage/log-head.ts'
import { bundleRelease, hasCommit } from '../../testing/earlier-release.ts'
import { bundledNode } from '../../testing/start-cluster.ts'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { Supervisor } from '../supervisor.ts'

/** The commit of version 0.2.0. */
const firstRelease = '3da3959'
/** Releases that have the same cluster version as this one, with the format of their directories. */
const laterReleases = {
  '0.3.0': { commit: '74732a22', format: 2 },
  '0.6.0': { commit: '25d17db6', format: 2 },
  '0.7.0': { commit: 'f4c2959b', format: 4 },
}

/** Writes a node program that runs a release if its last word is `old`, and this version otherwise. */
async function programOfBothVersions(release: string): Promise<URL> {
  const folder = temporaryDirectory()
  const old = await bundleRelease(release, 'node-main.ts', folder)
  const program = join(folder, 'either.mjs')
  writeFileSync(
    program,
    `await import(process.argv.pop() === 'old' ? ${JSON.stringify(old)} : ${JSON.stringify(bundledNode)})`,
  )
  return pathToFileURL(program)
}

/** Nodes of each version then take snapshots and send them to the other. */
function snapshotsEvery(entries: number, protocol: string): Record<string, number> {
  return protocol === 'raft'
    ? { snapshotEntries: entries, trailingEntries: 0 }
    : { snapshotSlots: entries, trailingSlots: 0 }
}

async function expectEqualHashes({ endpoints }: Supervisor, client: Client): Promise<void> {
  const { revision } = await client.put('marker', '')
  const hashOf = async (endpoint: string) => {
    const request = { method: 'POST', body: JSON.stringify({ revision }) }
    const response = await fetch(`http://${endpoint}/v3/maintenance/hashkv`, request)
    expect(response.status).toBe(200)
    return ((await response.json()) as { hash: number }).hash
  }
  const hashes = await eventually(() => Promise.all(endpoints.map(hashOf)))
  expect(new Set(hashes).size).toBe(1)
}

async function votersOf({ endpoints }: Supervisor): Promise<number> {
  const request = { method: 'POST', body: '{}' }
  const response = await fetch(`http://${endpoints[0]}/v3/cluster/member/list`, request)
  const { members } = (await response.json()) as { members: { isLearner?: boolean }[] }
  return members.filter(({ isLearner }) => !isLearner).length
}

export function testRollingUpgrade(protocol: string): void {
  test.runIf(hasCommit(firstRelease))(
    `a rolling upgrade of ${protocol} from 0.2.0 fails no request, and ends by locking old nodes out (needs the git history)`,
    async () => {
      const versions = ['old', 'old', 'old']
      const cluster = await Supervisor.start({
        protocol,
        nodes: 3,
        parameters: snapshotsEvery(30, protocol),
        program: await programOfBothVersions(firstRelease),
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
      const upgraded = () =>
        cluster.nodes.map((node) => isUpgradedDirectory(cluster.directoryOf(node)))
      const runAs = async (node: number, version: string) => {
        await cluster.stopNode(node)
        await progress()
        versions[node] = version
        await cluster.startNode(node)
        await expectEqualHashes(cluster, client)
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
}

export function testJoinsAcrossVersions(release: keyof typeof laterReleases): void {
  const { commit } = laterReleases[release]
  test.runIf(hasCommit(commit))(
    `nodes of ${release} and of this version join each other's cluster, and understand each other's refusals (needs the git history)`,
    async () => {
      const program = await programOfBothVersions(commit)
      const ports = await freePorts(12)
      const joinAs = async (joiner: string, members: string) => {
        const peerPorts = ports.splice(0, 3)
        let flagsOfJoiner: string[] = []
        const cluster = await Supervisor.start({
          protocol: 'raft',
          nodes: 3,
          peerPorts,
          clientPorts: ports.splice(0, 3),
          program,
          flags: (node) => (node === 2 ? [...flagsOfJoiner, joiner] : [members]),
        })
        const client = cluster.connect({ timeoutMs: 60_000 })
        onTestFinished(async () => {
          await client.close()
          await cluster.stop()
        })
        await expectEqualHashes(cluster, client)
        await cluster.stopNode(2)
        // There is no member 9. The node replaces the one at its own address only if it understands that refusal.
        flagsOfJoiner = ['--join', `127.0.0.1:${peerPorts[0]}`, '--replace', '9']
        await eventually(() => {
          rmSync(cluster.directoryOf(2), { recursive: true, force: true })
          return cluster.startNode(2)
        })
        await eventually(async () => expect(await votersOf(cluster)).toBe(3))
        // Without node 1, a write needs the vote of the node that has joined.
        await cluster.stopNode(1)
        await client.put('joined', joiner)
        expect(await client.get('joined')).toBe(joiner)
      }
      await Promise.all([joinAs('old', 'new'), joinAs('new', 'old')])
    },
  )
}

export function testMixedVersions(protocol: string, release: keyof typeof laterReleases): void {
  const { commit, format } = laterReleases[release]
  test.runIf(hasCommit(commit))(
    `a cluster of ${protocol} with nodes of ${commit} applies each write once through a rolling upgrade, whichever version leads (needs the git history)`,
    async () => {
      const versions = ['old', 'old', 'old']
      const cluster = await Supervisor.start({
        protocol,
        nodes: 3,
        parameters: snapshotsEvery(100, protocol),
        program: await programOfBothVersions(commit),
        flags: (node) => [versions[node] as string],
      })
      const client = cluster.connect({ timeoutMs: 60_000 })
      onTestFinished(async () => {
        await client.close()
        await cluster.stop()
      })
      let count = 0
      let isRunning = true
      const load = Promise.all(
        Array.from({ length: 8 }, async () => {
          // The pause leaves a starting node some processor time, and keeps the history short enough to hash.
          for (; isRunning; count += 1) await Promise.all([client.put('count', ''), sleep(50)])
        }),
      )
      const leader = async () =>
        (await client.status()).findIndex((node) => node.error === undefined && node.isLeader)
      /** Over HTTP a node uses its own sessions, and forwards to the leader. */
      const putThrough = async (endpoint: string) =>
        expect((await fetch(`http://${endpoint}/kv/http`, { method: 'PUT' })).status).toBe(200)

      const runAs = async (node: number, version: string) => {
        await cluster.stopNode(node)
        versions[node] = version
        await cluster.startNode(node)
        await expectEqualHashes(cluster, client)
      }
      /** Runs node 0 as a follower of one version, and the other two as the other version. */
      const leadWith = async (leading: string, following: string) => {
        await runAs(0, following)
        for (const node of [1, 2]) if (versions[node] !== leading) await runAs(node, leading)
        while ((await leader()) === 0) await runAs(0, following)
        const goal = count + 100
        await Promise.race([load, eventually(() => expect(count).toBeGreaterThan(goal))])
        for (const endpoint of cluster.endpoints) await eventually(() => putThrough(endpoint))
        await expectEqualHashes(cluster, client)
      }

      await leadWith('old', 'new')
      await leadWith('new', 'old')
      // The directories keep their format until the last node is upgraded.
      const formats = () => cluster.nodes.map((node) => logFormatOf(cluster.directoryOf(node)))
      expect(formats()).toEqual([format, format, format])
      await runAs(0, 'new')
      await eventually(() => expect(formats()).toEqual([4, 4, 4]))
      if (format === 4) await runAs(1, 'old')
      else await expect(runAs(1, 'old')).rejects.toThrow('has format 4')
      await runAs(1, 'new')
      isRunning = false
      await load
      expect((await client.entry('count'))?.version).toBe(count)
    },
  )
}
