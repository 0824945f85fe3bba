import { rmSync } from 'node:fs'
import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { nodeOptionsOf } from '../replica/member-options.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { internalRequest } from './internal-request.ts'
import { runsPath } from './runs-file.ts'

const protocols = ['raft', 'multi-paxos'] as const

// Only the warnings' clock is faked. Elections and connections take real time.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }))
afterEach(() => void vi.useRealTimers())

/** Lets the running nodes connect, makes them campaign, and checks that their protocols have done nothing. */
async function expectToWait(nodes: LocalNodes, index: number): Promise<void> {
  const { host, transport } = nodes.at(index)
  await until(() => transport.connected().length === nodes.running.size - 1)
  const { recorded } = host.positions
  for (const node of nodes.running.values())
    node.host.setTimer(host.protocol.name === 'raft' ? 'election' : 'leader', 0)
  // A campaign takes fewer round trips than these.
  for (let round = 0; round < 20; round += 1)
    for (const peer of transport.connected())
      await transport.calls.call(peer, 'storage.labels', new Uint8Array(0), 100).catch(() => {})
  const outcome = await internalRequest(host, { kind: 'read', body: new Uint8Array(0) }, 60_000)
  expect([outcome?.kind, host.positions.recorded]).toEqual(['refused', recorded])
}

/** The warnings of all nodes in this time, without repetitions. */
function warningsIn(nodes: LocalNodes, seconds: number): string[] {
  vi.advanceTimersByTime(1_000 * seconds)
  return [...new Set(nodes.peerWarnings.splice(0))]
}

async function withWrite(protocol: (typeof protocols)[number], size = 3): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare(protocol, size)
  await nodes.startAll()
  await nodes.fill('k', 1)
  await nodes.agree()
  return nodes
}

function empty(nodes: LocalNodes, index: number): void {
  rmSync(nodes.directory(index), { recursive: true })
}

test.for([
  ['new', 'raft'],
  ['new', 'multi-paxos'],
  ['restored', 'raft'],
  ['restored', 'multi-paxos'],
] as const)(
  'a %s cluster of %s says for whom it waits, and needs only a majority afterwards',
  async ([origin, name]) => {
    const nodes = await LocalNodes.prepare(name)
    const protocol = protocolNamed(name) as Protocol
    const backup = { protocol, nodes: 3, snapshot: new EtcdStore().snapshot() }
    for (const self of origin === 'restored' ? [0, 1, 2] : [])
      await seedDataDirectory({ ...backup, self, directory: nodes.directory(self) })
    for (const index of [0, 1]) await nodes.start(index)
    await expectToWait(nodes, 0)
    const warning = expect.stringContaining(`is waiting for node 2 (${nodes.address(2)}),`)
    expect(warningsIn(nodes, 5)).toEqual([warning])
    expect(warningsIn(nodes, 599)).toEqual([])
    expect(warningsIn(nodes, 1)).toEqual([warning])
    await nodes.stopAll()
    for (const index of [0, 1]) await nodes.start(index)
    await expectToWait(nodes, 0)
    await nodes.start(2)
    await nodes.fill('k', 1)
    await nodes.agree()
    await nodes.stopAll()
    for (const index of [1, 2]) await nodes.start(index)
    await nodes.agree()
    expect([nodes.valueAt(2, 'k0'), warningsIn(nodes, 700)]).toEqual(['0', []])
  },
)

test('a node that has warned says when the wait is over', async () => {
  const nodes = await LocalNodes.prepare('raft', 2)
  await nodes.start(0)
  expect(warningsIn(nodes, 5)).toHaveLength(1)
  await nodes.start(1)
  await nodes.agree()
  expect(warningsIn(nodes, 1)).toEqual(['all initial members have now met'])
})

test('knowing every id is not enough, while a member that is down may lack one', async () => {
  const nodes = await LocalNodes.prepare()
  for (const index of [0, 2]) await nodes.start(index)
  await until(() => nodes.at(0).transport.connected().includes(2))
  await nodes.stop(2)
  await nodes.start(1)
  await expectToWait(nodes, 1)
  expect(warningsIn(nodes, 5)).toEqual([expect.stringContaining('waiting for node 2 (')])
})

test.each(protocols)(
  'on %s, an emptied majority founds no second cluster, and exits when the survivor returns',
  async (protocol) => {
    const nodes = await withWrite(protocol)
    await nodes.stopAll()
    for (const index of [1, 2]) {
      empty(nodes, index)
      await nodes.start(index)
    }
    await expectToWait(nodes, 1)
    await nodes.start(0)
    await until(() => nodes.failures.size === 2)
    expect([...nodes.running.keys()]).toEqual([0])
  },
)

test('emptied voters wait for a listed member that does not vote', async () => {
  const nodes = await LocalNodes.prepare()
  for (const index of [0, 1]) await nodes.start(index, '--param initialVoters=2')
  await expectToWait(nodes, 0)
})

test.each(protocols)(
  'on %s, a majority with data but without the file runs does not wait',
  async (protocol) => {
    const nodes = await withWrite(protocol)
    await nodes.stopAll()
    for (const index of [1, 2]) {
      rmSync(runsPath(nodes.directory(index)))
      await nodes.start(index)
    }
    await nodes.agree()
    expect(nodes.valueAt(2, 'k0')).toBe('0')
  },
)

test('a member that has never met the lost directory does not let an emptied member start', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startWithoutWaiting([0, 1])
  await nodes.fill('k', 1)
  await nodes.agree()
  await nodes.stopAll()
  for (const index of [1, 2]) await nodes.start(index)
  await expectToWait(nodes, 2)
})

test.each(protocols)(
  'on %s, a member that was waiting does not wait again after release 0.8 has run it',
  async (protocol) => {
    const nodes = await LocalNodes.prepare(protocol)
    await nodes.startWithoutWaiting([0, 1])
    await nodes.fill('k', 2)
    await nodes.agree()
    await nodes.stopAll()
    for (const index of [0, 1]) await nodes.start(index)
    await nodes.agree()
    expect(nodes.valueAt(0, 'k1')).toBe('1')
  },
)

test('members that have only waited together count as empty when they are told to join', async () => {
  const nodes = await withWrite('raft', 5)
  await nodes.stopAll()
  for (const index of [3, 4]) {
    empty(nodes, index)
    await nodes.start(index)
  }
  await expectToWait(nodes, 3)
  await nodes.stopAll()
  for (const index of [0, 1, 2]) await nodes.start(index)
  const { host } = await eventually(() => nodes.start(3, `--join ${nodes.address(0)}`))
  expect(host.self).toBeGreaterThan(4)
})

test('a node that cannot join says whether the cluster is down, or has not started', async () => {
  const nodes = await LocalNodes.prepare()
  const joining = () => nodes.start(2, `--join ${nodes.address(0)}`)
  await expect(joining()).rejects.toThrow(/has no data, .* restore a backup$/)
  await nodes.start(0)
  await expect(joining()).rejects.toThrow(
    /has not started yet.* restore this node in the same way first$/,
  )
})

test('the option of release 0.8 is still accepted', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startAll('--unanimous-first-election')
  await nodes.agree()
  const options = { members: ['127.0.0.1:1'], self: 0, directory: 'data' }
  expect(nodeOptionsOf({ ...options, unanimousFirstElection: true })).toEqual(
    nodeOptionsOf(options),
  )
})
