import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { Client } from '../../client/client.ts'
import { eventually } from '../../etcd/testing/eventually.ts'
import { post } from '../../etcd/testing/http-client.ts'
import { hasCommit, previousRelease } from '../../testing/earlier-release.ts'
import { MixedCluster, type Release } from './mixed-cluster.ts'

export const bothWays = [
  ['old', 'new'],
  ['new', 'old'],
] as const

/** Keeps a cluster busy with writes, each of which must be applied exactly once. */
async function startLoad(client: Client) {
  const lock = await client.lock('job', { ttlSeconds: 60 })
  const changes = await client.watch('swaps')
  let swaps = 0
  let puts = 0
  let isRunning = true
  const swap = async () => {
    for (; isRunning; swaps += 1) {
      const expected = swaps === 0 ? undefined : String(swaps)
      expect(await client.compareAndSet('swaps', expected, String(swaps + 1))).toBe(true)
      expect((await changes.next()).value?.value).toBe(String(swaps + 1))
      await (await client.lease(60)).revoke()
    }
  }
  const put = async () => {
    // The pause leaves a starting node some processor time, and keeps the history short enough to hash.
    for (; isRunning; puts += 1) await Promise.all([client.put('puts', ''), sleep(50)])
  }
  const running = Promise.all([swap(), ...Array.from({ length: 4 }, put)])
  return {
    /** Like `eventually`, but it fails as soon as a write does. */
    until: (check: () => unknown) => Promise.race([running, eventually(async () => check())]),
    async finish() {
      isRunning = false
      await running
      expect(await client.get('swaps')).toBe(String(swaps))
      expect((await client.entry('puts'))?.version).toBe(puts)
      expect(lock.signal.aborted).toBe(false)
    },
  }
}

/** @param changesLeaders whether each release first leads the other, and sends it a snapshot */
export function testRollingUpgrade(protocol: string, { changesLeaders = true } = {}): void {
  test.runIf(hasCommit(previousRelease))(
    `${protocol} applies each write once through a rolling upgrade from 0.8 and back${changesLeaders ? ', whichever release leads' : ''} (needs the git history)`,
    async () => {
      const cluster = await MixedCluster.start({
        protocol,
        builds: ['old', 'old', 'old'],
        parameters:
          protocol === 'raft'
            ? { snapshotEntries: 50, trailingEntries: 0 }
            : { snapshotSlots: 50, trailingSlots: 0 },
        flags: () => ['--checkpoint-bytes', '20000'],
      })
      const { supervisor } = cluster
      const load = await startLoad(cluster.client)
      /** The first snapshot may have begun before this call. */
      const untilCompacted = async (nodes: readonly number[]) => {
        const goals = nodes.map((node) => [node, cluster.oldestSnapshotOf(node) + 2] as const)
        for (const [node, goal] of goals)
          await load.until(() =>
            expect(cluster.oldestSnapshotOf(node)).toBeGreaterThanOrEqual(goal),
          )
      }
      const runAs = async (node: number, release: Release) => {
        await cluster.restartAs(node, release)
        await cluster.expectEqualHashes()
      }
      /** Over HTTP a node uses its own sessions, and forwards to the leader. */
      const putThrough = async (endpoint: string) =>
        expect((await fetch(`http://${endpoint}/kv/http`, { method: 'PUT' })).status).toBe(200)

      for (const [leading, following] of changesLeaders ? bothWays : []) {
        for (const node of [1, 2]) await runAs(node, leading)
        await supervisor.stopNode(0)
        await untilCompacted([1, 2])
        // Their send queues may still hold the entries that node 0 has missed. After a restart, only a snapshot has them.
        await Promise.all([1, 2].map((node) => supervisor.restart(node)))
        await runAs(0, following)
        while ((await cluster.leader()) === 0) await runAs(0, following)
        await cluster.expectAgreementAt(0)
        for (const endpoint of supervisor.endpoints) await load.until(() => putThrough(endpoint))
        await untilCompacted(supervisor.nodes)
      }
      for (const release of ['new', 'old'] as const) {
        for (const node of supervisor.nodes) await runAs(node, release)
        await untilCompacted(supervisor.nodes)
      }
      await load.finish()
    },
  )
}

export function testDivergence(protocol: string): void {
  test.runIf(hasCommit(previousRelease)).for(bothWays)(
    `two %s nodes of ${protocol} stop one %s node whose store differs (needs the git history)`,
    async ([two, one]) => {
      const cluster = await MixedCluster.start({ protocol, builds: [two, two, one] })
      const { supervisor, client } = cluster
      await eventually(async () => {
        const granted = await post(`http://${supervisor.endpoints[0]}`, 'lease/grant', { TTL: 600 })
        expect(granted.TTL).toBe('600')
      })
      await cluster.expectEqualHashes()
      // The node may stop before it reports that it is ready.
      await cluster.restartAs(2, `flawed ${one}`).catch(() => {})
      await supervisor.ended(2)
      expect(supervisor.logOf(2)).toContain('differs from that of the majority')
      expect(await client.get('marker')).toBe('')
    },
  )
}
