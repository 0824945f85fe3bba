import { cpSync, readdirSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import type { Raft } from '@quorate/protocols/raft/raft'
import { describe, expect, test } from 'vitest'
import { SalvagedNode } from '../../recovery/salvaged-node.ts'
import { released } from '../../storage/testing/released-directory.ts'
import { clientOf } from '../../testing/library-clients.ts'
import { withRetries } from '../../testing/local-nodes.ts'
import { prepareCluster, withoutChecks } from '../testing/differing-cluster.ts'
import { eventually } from '../testing/eventually.ts'
import { base64, http, post } from '../testing/http-client.ts'
import { protocols } from '../testing/service-cluster.ts'
import { comparisonMessages } from './store-comparison.ts'

const differsFromMajority = /differs from that of the majority \(node \d, node \d\).*files are kept/
const corruptCluster = 'etcdserver: corrupt cluster'
const often = { corruptionChecks: { intervalMs: 50 } }

function snapshotsIn(directory: string): string[] {
  return readdirSync(directory)
    .filter((name) => name.startsWith('snapshot'))
    .map((name) => readFileSync(join(directory, name), 'hex'))
}

describe.each(protocols)('on %s', (protocol) => {
  test('a member that starts with a wrong store answers no read, keeps its files and stays down', async () => {
    const { nodes, start, get, url, diverge, failureOf, alarms } = await prepareCluster(protocol)
    await diverge(2)
    const memberID = String(nodes.at(2).members.idOf(2))
    await nodes.stop(2)
    const snapshots = snapshotsIn(nodes.directory(2))
    await nodes.fill('later', 2)
    await start(2, {}, `--param ${protocol === 'raft' ? 'snapshotEntries' : 'snapshotSlots'}=1`)
    const reads = await Promise.allSettled([get(2, 'lost'), get(2, 'lost?stale')])
    for (const read of reads)
      if (read.status === 'fulfilled') expect(read.value.status).toBeGreaterThanOrEqual(500)
    expect(await failureOf(2)).toMatch(differsFromMajority)
    expect(snapshots).toEqual(expect.arrayContaining(snapshotsIn(nodes.directory(2))))
    await eventually(async () => expect(await alarms(0)).toEqual([{ memberID, alarm: 'CORRUPT' }]))
    await eventually(async () => expect((await get(0, 'lost')).text).toBe('lost'))
    expect((await http('GET', `${url(0)}/readyz/data_corruption`)).status).toBe(503)
    await nodes.stopAll()
    await expect(start(2)).rejects.toThrow('was found to differ')
    await expect(SalvagedNode.open(nodes.directory(2))).rejects.toThrow('was found to differ')
  })

  test('a majority serves without its third member, and stores of format 1 agree', async () => {
    const { nodes, start, get, service } = await prepareCluster(protocol)
    for (const index of [0, 1, 2])
      cpSync(released(protocol, index), nodes.directory(index), { recursive: true })
    for (const index of [0, 1]) await start(index)
    await eventually(async () => expect((await get(1, 'k19')).status).toBe(200))
    await start(2, often)
    await eventually(() => expect(service(2).comparison.agreements).toBeGreaterThan(0))
    expect(nodes.failures.size).toBe(0)
  })

  test('a leader whose store goes wrong is stopped by a periodic comparison', async () => {
    const { nodes, start, service, failureOf } = await prepareCluster(protocol)
    for (const index of [0, 1, 2]) await start(index, often)
    await nodes.agree()
    const leader = await nodes.leader()
    service(leader).store.leases.grant(7n, 600)
    expect(await failureOf(leader)).toMatch(differsFromMajority)
    expect([...nodes.failures.keys()]).toEqual([leader])
  })
})

test('the alarm refuses writes until it is disarmed, and an empty directory replaces the member', async () => {
  const cluster = await prepareCluster()
  const { nodes, start, get, put, url, service } = cluster
  await cluster.diverge(2)
  await nodes.stop(2)
  await start(2)
  expect(await cluster.failureOf(2)).toContain("run 'etcdctl alarm disarm', move")
  await eventually(async () => expect(await cluster.alarms(0)).toHaveLength(1))
  const refused = {
    'kv/put': { key: base64('a') },
    'kv/deleterange': { key: base64('a') },
    'kv/compaction': { revision: 2 },
    'lease/grant': { TTL: 5 },
    'lease/revoke': { ID: 1 },
  }
  for (const [route, request] of Object.entries(refused))
    expect((await post(url(0), route, request)).message, route).toBe(corruptCluster)

  await eventually(() => cluster.disarm(0))
  await eventually(async () => expect((await put(0, 'a')).status).toBe(200))
  renameSync(nodes.directory(2), `${nodes.directory(2)}.corrupt`)
  await eventually(() => start(2, {}, `--join ${nodes.address(0)}`))
  await eventually(async () => expect((await get(2, 'lost')).text).toBe('lost'))
  await eventually(async () => {
    await service(2).comparison.compare()
    expect(service(2).comparison.agreements).toBeGreaterThan(0)
    expect(await service(2).checkHealth('with alarms')).toBeUndefined()
  })
})

test('a wrong store is not copied to a new member', async () => {
  const { nodes, start, diverge, service, get } = await prepareCluster()
  await diverge(2)
  await nodes.stop(2)
  await start(2, withoutChecks, '--param trailingEntries=0 --param snapshotEntries=1')
  const raft = nodes.at(2).host.node as Raft
  await eventually(async () => {
    await nodes.fill('k', 1)
    expect(raft.discardedIndex).toBeGreaterThan(0)
  })
  await eventually(async () => {
    // A follower that lags may have needed the snapshot already.
    if (nodes.failures.has(2)) return
    const leader = await nodes.leader()
    const { host } = nodes.at(leader)
    if (leader !== 2)
      await service(leader).proposer.proposeHere(host.protocol.requests.transfer?.(2))
    expect(service(2).isLeader).toBe(true)
  })
  await eventually(() => start(3, withoutChecks, `--join ${nodes.address(0)}`))
  await eventually(async () => expect((await get(3, 'lost')).text).toBe('lost'))
})

test('a compaction causes a comparison, if that is asked for', async () => {
  const { nodes, start, service, url, failureOf } = await prepareCluster()
  const corruptionChecks = { atStart: false, intervalMs: 0, afterCompactionMs: 1 }
  for (const index of [0, 1, 2]) await start(index, { corruptionChecks })
  await nodes.fill('k', 2)
  service(2).store.leases.grant(7n, 600)
  await post(url(0), 'kv/compaction', { revision: 2 })
  expect(await failureOf(2)).toMatch(differsFromMajority)
})

test('a backup compares the store first', async () => {
  const { port, diverge, failureOf } = await prepareCluster()
  await diverge(2)
  await expect(
    clientOf([port(2)])
      .backupFile()
      .next(),
  ).rejects.toThrow('was not done')
  expect(await failureOf(2)).toMatch(differsFromMajority)
})

test('two members that differ both refuse to serve, until the operator removes one', async () => {
  const cluster = await prepareCluster('raft', 2)
  const { nodes, start, get, put, service } = cluster
  await cluster.diverge(1)
  await nodes.stop(1)
  await start(1)
  await eventually(async () => {
    for (const index of [0, 1]) expect((await get(index, 'lost')).text).toContain(corruptCluster)
    expect(await cluster.alarms(0)).toEqual([{ alarm: 'CORRUPT' }])
  })
  expect(nodes.failures.size).toBe(0)
  const { members } = nodes.at(0)
  await withRetries(
    () => members.remove(members.idOf(1)),
    () => members.list().length === 1,
  )
  await eventually(() => expect(service(0).guard.standing).toBe('trusted'))
  await cluster.disarm(0)
  expect((await put(0, 'a')).status).toBe(200)
  expect((await get(0, 'lost')).text).toBe('lost')
})

test('a member that was down decides a dispute', async () => {
  const { nodes, start, service, failureOf, get } = await prepareCluster()
  for (const index of [0, 1, 2]) await start(index, often)
  await nodes.agree()
  await nodes.stop(2)
  await nodes.write({ kind: 'put', key: 'other', value: '' })
  service(1).store.leases.grant(7n, 600)
  await eventually(() => expect(service(0).guard.standing).toBe('disputed'))
  await start(2)
  expect(await failureOf(1)).toMatch(differsFromMajority)
  await eventually(async () => expect((await get(0, 'other')).status).toBe(200))
})

test('a leader in a dispute says once why a member that is far behind gets no snapshot', async () => {
  const { nodes, start, service } = await prepareCluster()
  const shortLog = '--param trailingEntries=0 --param snapshotEntries=1'
  for (const index of [0, 1, 2]) await start(index, often, shortLog)
  await nodes.agree()
  await nodes.stop(2)
  await nodes.fill('k', 1)
  const rafts = [0, 1].map((index) => nodes.at(index).host.node as Raft)
  const missedIndex = Math.max(...rafts.map(({ lastIndex }) => lastIndex))
  await eventually(async () => {
    await nodes.fill('k', 1)
    for (const raft of rafts) expect(raft.discardedIndex).toBeGreaterThan(missedIndex)
  })
  // Messages that are still queued for member 2 would let it catch up.
  await nodes.stopAll()
  for (const index of [0, 1]) await start(index, often)
  await nodes.agree()
  service(1).store.leases.grant(7n, 600)
  await eventually(() => {
    for (const index of [0, 1]) expect(service(index).guard.standing).toBe('disputed')
  })
  await start(2)
  const warnings = () =>
    nodes.comparisonMessages.filter((message) => message === comparisonMessages.withholdsSnapshot)
  await eventually(() => expect(warnings()).not.toEqual([]))
  for (const index of [0, 1, 0, 1])
    expect(service(index).comparison.snapshotGuard?.maySend()).toBe(false)
  expect(warnings()).toHaveLength(2)
})
