import { rmSync, writeFileSync } from 'node:fs'
import { encode, natural } from '@quorate/protocol-api'
import { encodeCommand } from '@quorate/state-machines'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { findSurvivor } from '../recovery/survivor.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { maxSessionsPath, readMaxSessions } from './max-sessions-file.ts'

const two = '--param maxSessions=2'

const find = (...directories: string[]) =>
  findSurvivor(directories, {
    create: () => new EtcdStore(),
    countWrites: ({ revision }) => revision - 1,
  })

/** Stops a cluster whose log ends with a write that was refused, and that a larger table would run. */
async function withExpiredWrite(protocol: 'raft' | 'multi-paxos', size: number) {
  const nodes = await LocalNodes.prepare(protocol, size)
  const noSnapshot = protocol === 'raft' ? 'snapshotEntries' : 'snapshotSlots'
  await nodes.startAll(`${two} --param ${noSnapshot}=1000`)
  const { host } = nodes.at(await nodes.leader())
  const put = (client: number, sequence: number) => {
    const body = encodeCommand({ kind: 'put', key: `${client}.${sequence}`, value: '' })
    return new Promise((resolve) =>
      host.propose({ kind: 'write', body }, { client, sequence }, resolve),
    )
  }
  for (const client of [1, 2, 3]) await put(client, 1)
  expect(await put(1, 2)).not.toMatchObject({ kind: 'done' })
  await nodes.agree()
  const { revision } = host.application as EtcdStore
  await nodes.stopAll()
  return { nodes, revision }
}

test.each(['raft', 'multi-paxos'] as const)(
  'a log of %s is applied only with the value that wrote it',
  async (protocol) => {
    const { nodes, revision } = await withExpiredWrite(protocol, 1)
    expect(await find(nodes.directory(0))).toMatchObject({
      store: { revision },
      warnings: [],
      mayHaveLostWrites: false,
    })
    await expect(nodes.start(0)).rejects.toThrow(
      /written with maxSessions=2, and maxSessions=10000 .* --param maxSessions=2\./,
    )
    await nodes.startAll(two)
    await nodes.agree()
    expect(nodes.valueAt(0, '1.2')).toBeUndefined()
  },
)

test('a directory without the file takes the value from a peer, or is read with a warning', async () => {
  const { nodes, revision } = await withExpiredWrite('raft', 2)
  const [first, second] = [nodes.directory(0), nodes.directory(1)]
  rmSync(maxSessionsPath(first))
  expect(await find(first, second)).toMatchObject({ store: { revision }, warnings: [] })
  expect(await find(first)).toMatchObject({
    store: { revision: revision + 1 },
    warnings: [expect.stringContaining('does not record maxSessions')],
    mayHaveLostWrites: true,
  })
  await nodes.start(0, two)
  expect(readMaxSessions(first)).toBe(2)
  expect(nodes.storageEvents).toEqual([])
})

test('a damaged file is rewritten, by a running node and at startup', async () => {
  const nodes = await LocalNodes.prepare('raft', 1)
  const path = maxSessionsPath(nodes.directory(0))
  await nodes.startAll(two)
  writeFileSync(path, 'damaged')
  await nodes.at(0).scrub()
  expect(readMaxSessions(nodes.directory(0))).toBe(2)
  await nodes.stopAll()
  writeFileSync(path, 'damaged')
  await nodes.start(0, two)
  expect(readMaxSessions(nodes.directory(0))).toBe(2)
  expect(nodes.storageEvents).toEqual([0, 1].map(() => ({ kind: 'damaged', path })))
})

test('peers with different values refuse each other, and a corrected one is welcome', async () => {
  const nodes = await LocalNodes.prepare('raft', 2)
  await nodes.start(0, two)
  await nodes.start(1)
  await until(() => nodes.peerWarnings.length === 2)
  expect(nodes.peerWarnings.toSorted()).toEqual([
    expect.stringContaining('node 0 has maxSessions=2, but node 1 has maxSessions=10000'),
    expect.stringContaining('node 1 has maxSessions=10000, but node 0 has maxSessions=2'),
  ])
  expect(nodes.at(0).transport.connected()).toEqual([])
  await nodes.stop(1)
  rmSync(nodes.directory(1), { recursive: true })
  await nodes.start(1, two)
  await nodes.agree()
})

test('a peer of release 0.8 is refused once it has sent another value', async () => {
  const nodes = await LocalNodes.prepare('raft', 2)
  await nodes.startAll()
  const { calls } = nodes.at(1).transport
  await expect(calls.call(0, 'sessions.max', encode(natural, 2), 60_000)).rejects.toThrow('lost')
  expect(nodes.peerWarnings).toEqual([expect.stringContaining('node 1 has maxSessions=2')])
  await until(() => nodes.reasons.join().includes('the link is cut'))
})

test('a recovery from directories with different values warns', async () => {
  const nodes = await LocalNodes.prepare('raft', 2)
  await nodes.startAll()
  await nodes.fill('k', 1)
  await nodes.stopAll()
  rmSync(maxSessionsPath(nodes.directory(0)))
  await nodes.start(0, two)
  await nodes.stopAll()
  expect(await find(nodes.directory(0), nodes.directory(1))).toMatchObject({
    warnings: [expect.stringContaining('so their data may differ')],
    mayHaveLostWrites: true,
  })
})
