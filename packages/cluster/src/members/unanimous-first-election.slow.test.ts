import { rmSync } from 'node:fs'
import { EtcdStore } from '@quorate/core/machines/etcd'
import type { Protocol } from '@quorate/core/model'
import { protocolNamed } from '@quorate/core/protocols'
import type { Raft } from '@quorate/core/protocols/raft/raft'
import type { RaftMessage } from '@quorate/core/protocols/raft/raft.messages'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { nodeOptionsOf } from '../replica/member-options.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'

const unanimous = '--unanimous-first-election'

// Only the warnings' clock is faked. Elections and connections take real time.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }))
afterEach(() => void vi.useRealTimers())

/** Waits until the node has been asked for a pre-vote three times, and checks that no election came of it. */
async function expectNoElection(nodes: LocalNodes, index: number): Promise<void> {
  const { host } = nodes.at(index)
  const raft = host.node as Raft
  const { accepts } = host
  let requests = 0
  host.accepts = (message) => {
    if ((message as RaftMessage).kind === 'requestPreVote') requests += 1
    return accepts?.(message) ?? true
  }
  await until(() => requests >= 3 || raft.votedFor !== undefined)
  expect(raft.votedFor).toBeUndefined()
}

/** The warnings of all nodes in this time, without repetitions. */
function warningsIn(nodes: LocalNodes, seconds: number): string[] {
  vi.advanceTimersByTime(1_000 * seconds)
  return [...new Set(nodes.peerWarnings.splice(0))]
}

test.each(['new', 'restored'])(
  'a %s cluster says for whom it waits, and needs only a majority afterwards',
  async (origin) => {
    const nodes = await LocalNodes.prepare()
    const protocol = protocolNamed('raft') as Protocol
    const backup = { protocol, nodes: 3, snapshot: new EtcdStore().snapshot() }
    for (const self of origin === 'restored' ? [0, 1, 2] : [])
      await seedDataDirectory({ ...backup, self, directory: nodes.directory(self) })
    for (const index of [0, 1]) await nodes.start(index, unanimous)
    await expectNoElection(nodes, 0)
    expect(warningsIn(nodes, 10)).toEqual([
      expect.stringContaining(`election is waiting for node 2 (${nodes.address(2)}):`),
    ])
    await nodes.start(2, unanimous)
    await nodes.fill('k', 1)
    await nodes.agree()
    await nodes.stopAll()
    for (const index of [1, 2]) await nodes.start(index, unanimous)
    await nodes.agree()
    expect(nodes.valueAt(2, 'k0')).toBe('0')
  },
)

test('knowing every id is not enough, while a voter that is down may lack one', async () => {
  const nodes = await LocalNodes.prepare()
  for (const index of [0, 2]) await nodes.start(index, unanimous)
  await until(() => nodes.at(0).transport.connected().includes(2))
  await nodes.stop(2)
  await nodes.start(1, unanimous)
  await expectNoElection(nodes, 1)
  expect(warningsIn(nodes, 10)).toEqual([expect.stringContaining('waiting for node 2 (')])
})

test('an emptied majority founds no second cluster, and exits when the survivor returns', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startAll(unanimous)
  await nodes.fill('k', 1)
  await nodes.stopAll()
  for (const index of [1, 2]) {
    rmSync(nodes.directory(index), { recursive: true })
    await nodes.start(index, unanimous)
  }
  await expectNoElection(nodes, 1)
  await nodes.start(0, unanimous)
  await until(() => nodes.failures.size === 2)
  expect([...nodes.running.keys()]).toEqual([0])
})

test('a node that waits still votes for a candidate that has entries', async () => {
  const nodes = await LocalNodes.prepare()
  for (const index of [0, 1]) await nodes.start(index)
  await nodes.fill('k', 1)
  await nodes.agree()
  await nodes.stopAll()
  for (const index of [1, 2]) await nodes.start(index, unanimous)
  await nodes.agree()
  expect(nodes.valueAt(2, 'k0')).toBe('0')
})

test.each(['raft', 'multi-paxos'] as const)(
  'without the option, %s warns at a low rate until all initial members have met',
  async (protocol) => {
    const nodes = await LocalNodes.prepare(protocol)
    for (const index of [0, 1]) await nodes.start(index)
    await nodes.fill('k', 1)
    const warning = expect.stringMatching(/^not all initial members have met.*start node 2 \(/)
    expect(warningsIn(nodes, 29)).toEqual([])
    expect(warningsIn(nodes, 1)).toEqual([warning])
    expect(warningsIn(nodes, 599)).toEqual([])
    expect(warningsIn(nodes, 1)).toEqual([warning])
    await nodes.start(2)
    await eventually(() => {
      vi.advanceTimersByTime(1_000)
      expect(nodes.peerWarnings).toEqual(Array(2).fill('all initial members have now met'))
    })
    nodes.peerWarnings.length = 0
    await nodes.stopAll()
    await nodes.start(0)
    expect(warningsIn(nodes, 700)).toEqual([])
  },
)

test('other protocols refuse the option', async () => {
  const nodes = await LocalNodes.prepare('multi-paxos')
  await expect(nodes.start(0, unanimous)).rejects.toThrow('needs raft, not multi-paxos')
})

test('a replica passes the option to its node', () => {
  const options = { members: ['127.0.0.1:1'], self: 0, directory: 'data' }
  const { unanimousFirstElection } = nodeOptionsOf({ ...options, unanimousFirstElection: true })
  expect(unanimousFirstElection).toBe(true)
  expect(nodeOptionsOf(options).unanimousFirstElection).toBeUndefined()
})
