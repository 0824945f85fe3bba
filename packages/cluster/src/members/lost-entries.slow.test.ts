// A member is started from an old copy of its directory, such as a disk image.
import { cpSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { LogComparison } from '@quorate/protocols/members/log-comparison'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { Raft } from '@quorate/protocols/raft/raft'
import { expect, onTestFinished, test, vi } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { type Address, parseAddress } from '../network/address.ts'
import type { ClusterNode } from '../node/cluster-node.ts'
import { LocalNodes, manualElections } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { lastCopyPath } from './last-copy.ts'
import { readIdentity } from './member-identity.ts'
import { checkOwnAddress } from './own-address.ts'
import { runsPath } from './runs-file.ts'
import { emptySummary } from './testing/empty-summary.ts'

type ProtocolName = 'raft' | 'multi-paxos'

/** With these flags, a node campaigns only when a test makes it. */
const patient = {
  raft: manualElections,
  'multi-paxos': '--param leaderTimeoutMs=600000',
}
const noSnapshots = {
  raft: '--param snapshotEntries=1000',
  'multi-paxos': '--param snapshotSlots=1000',
}
const lastCopy = /lacks committed writes.* run 'quorate recover' on all/

/**
 * Stops a node, and returns a function that turns its directory back to this moment. The history of its runs stays
 * current, as in an image from the node's last run, so that only the logs can show the loss.
 */
async function takeImage(nodes: LocalNodes, index: number): Promise<() => void> {
  const image = temporaryDirectory()
  await nodes.stop(index)
  cpSync(nodes.directory(index), image, { recursive: true })
  return () => {
    cpSync(runsPath(nodes.directory(index)), runsPath(image))
    rmSync(nodes.directory(index), { recursive: true })
    cpSync(image, nodes.directory(index), { recursive: true })
  }
}

/** Node 0 leads, and keeps leading. */
async function steadyCluster(protocol: ProtocolName): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare(protocol)
  await nodes.startAll(`${patient[protocol]} ${noSnapshots[protocol]}`)
  nodes.at(0).host.setTimer(protocol === 'raft' ? 'election' : 'leader', 0)
  await nodes.agree()
  return nodes
}

/** A leadership transfer would add entries of a later term. */
async function stopWithoutTransfer(nodes: LocalNodes): Promise<void> {
  await nodes.stop(1)
  await nodes.stop(0)
}

/** Leaves all nodes stopped, and node 0 with the only copy of the keys `lost0` to `lost4`. */
async function loseWrites(protocol: ProtocolName): Promise<LocalNodes> {
  const nodes = await steadyCluster(protocol)
  await nodes.stop(2)
  const turnBack = await takeImage(nodes, 1)
  await nodes.start(1, patient[protocol])
  await nodes.fill('lost', 5)
  await stopWithoutTransfer(nodes)
  turnBack()
  return nodes
}

async function expectToStopWithItsWrites(nodes: LocalNodes, protocol: ProtocolName): Promise<void> {
  await nodes.start(0, `${patient[protocol]} ${noSnapshots[protocol]}`)
  await expectToKeepItsWrites(nodes)
}

async function expectToKeepItsWrites(nodes: LocalNodes): Promise<void> {
  expect(await nodes.failureOf(0)).toMatch(lastCopy)
  expect(new Set(nodes.running.keys())).toEqual(new Set([1, 2]))
  await nodes.stopAll()
  await expect(nodes.start(0)).rejects.toThrow(/an earlier start found/)
  rmSync(lastCopyPath(nodes.directory(0)))
  const { host } = await nodes.start(0)
  await until(() => !host.isReplaying)
  expect([nodes.valueAt(0, 'lost4'), nodes.valueAt(0, 'new0')]).toEqual(['4', undefined])
}

test.for([
  ['raft', 'shorter', 0],
  ['raft', 'longer', 10],
  ['multi-paxos', 'shorter', 0],
  ['multi-paxos', 'longer', 10],
] as const)(
  'on %s, the last holder of committed writes does not follow a leader with a %s log',
  async ([protocol, , writes]) => {
    const nodes = await loseWrites(protocol)
    for (const index of [1, 2]) await nodes.start(index, noSnapshots[protocol])
    await nodes.fill('new', writes)
    await nodes.agree()
    await expectToStopWithItsWrites(nodes, protocol)
  },
)

test.each(['raft', 'multi-paxos'] as const)(
  'on %s, it does not take the snapshot of a later leader either',
  async (protocol) => {
    const nodes = await loseWrites(protocol)
    for (const index of [1, 2]) await nodes.start(index)
    await nodes.fill('new', 30)
    const first = await nodes.leader()
    await nodes.stop(first)
    await nodes.start(first, noSnapshots[protocol])
    await nodes.fill('later', 20)
    await expectToStopWithItsWrites(nodes, protocol)
  },
)

test.each(['raft', 'multi-paxos'] as const)(
  'on %s, it does not take the snapshot of a leader that tells nothing about its log',
  async (protocol) => {
    const nodes = await loseWrites(protocol)
    const spy = vi.spyOn(LogComparison.prototype, 'summaryFor').mockReturnValue(emptySummary)
    onTestFinished(() => spy.mockRestore())
    for (const index of [1, 2]) await nodes.start(index)
    const hasCompacted = ({ host }: ClusterNode) =>
      (host.protocol.storedLogOf?.(host.node).snapshotIndex ?? 0) > 30
    while (![...nodes.running.values()].every(hasCompacted)) await nodes.fill('new', 8)
    // The restart drops the entries that wait in the leader's queue for node 0.
    await nodes.stopAll()
    for (const index of [1, 2]) await nodes.start(index)
    await expectToStopWithItsWrites(nodes, protocol)
  },
)

test.for([
  ['raft', 'kept'],
  ['raft', 'compacted'],
  ['multi-paxos', 'kept'],
  ['multi-paxos', 'compacted'],
] as const)(
  'on %s, a returning member with later terms and a %s log gets no vote from the majority',
  async ([protocol, log]) => {
    const flags = `${patient[protocol]} ${log === 'kept' ? noSnapshots[protocol] : ''}`
    const campaign = (index: number) =>
      nodes.at(index).host.setTimer(protocol === 'raft' ? 'election' : 'leader', 0)
    const nodes = await steadyCluster(protocol)
    await nodes.stop(2)
    const turnBack = await takeImage(nodes, 1)
    await nodes.start(1, patient[protocol])
    await nodes.fill('lost', 20)
    await stopWithoutTransfer(nodes)
    for (let election = 0; election < 3; election += 1) {
      await nodes.start(0, log === 'kept' ? noSnapshots[protocol] : '')
      await nodes.start(1)
      await nodes.agree()
      await nodes.stopAll()
    }
    turnBack()
    for (const index of [1, 2]) await nodes.start(index)
    await nodes.fill('new', 2)
    await nodes.agree()
    await nodes.stopAll()

    // Node 0 is the only candidate until both others have refused it.
    for (const index of [0, 1, 2]) await nodes.start(index, flags)
    await until(() => {
      campaign(0)
      return nodes.peerWarnings.filter((text) => text.startsWith('node 0 lacks')).length === 2
    })
    for (const index of [1, 2]) await nodes.stop(index)
    for (const index of [1, 2]) await nodes.start(index)
    await until(() => nodes.failures.size > 0)
    await nodes.fill('later', 1)
    await expectToKeepItsWrites(nodes)
  },
)

test('it does not follow a second leader of its own term', async () => {
  const nodes = await steadyCluster('raft')
  await nodes.stop(2)
  const turnBack = await takeImage(nodes, 1)
  const raftAt = (index: number) => nodes.at(index).host.node as Raft
  const elect = async (candidate: number, voter: number) => {
    for (const index of [candidate, voter])
      await nodes.start(index, `${patient.raft} ${noSnapshots.raft}`)
    await until(() => nodes.at(candidate).transport.connected().includes(voter))
    raftAt(candidate).startElection(true)
    await until(() => raftAt(candidate).role === 'leader')
    return raftAt(candidate).currentTerm
  }
  await nodes.stop(0)
  const term = await elect(0, 1)
  await nodes.fill('lost', 5)
  await stopWithoutTransfer(nodes)
  turnBack()
  expect(await elect(1, 2)).toBe(term)
  await nodes.fill('new', 10)
  await expectToStopWithItsWrites(nodes, 'raft')
})

test('a candidate that lacks committed writes gets no vote, and stops nobody', async () => {
  const nodes = await loseWrites('raft')
  for (const index of [1, 2]) await nodes.start(index)
  await nodes.fill('new', 1)
  await nodes.agree()
  await nodes.stopAll()
  await nodes.start(0)
  await nodes.start(2)
  await until(() => nodes.peerWarnings.some((text) => text.startsWith('node 2 lacks committed')))
  expect([nodes.failures.size, nodes.at(2).host.status.isLeader]).toEqual([0, false])
})

test('an old copy stops when it meets its leader, and joins as a new member at its next start', async () => {
  const nodes = await steadyCluster('raft')
  const turnBack = await takeImage(nodes, 2)
  await nodes.start(2, patient.raft)
  await nodes.fill('k', 2)
  await until(() => new Set((nodes.at(0).host.node as Raft).matchIndex).size === 1)
  await nodes.stop(2)
  turnBack()
  await nodes.start(2, patient.raft)
  expect(await nodes.failureOf(2)).toMatch(/is an old copy: it lacks entries .* node 0/)
  const { host } = await eventually(() => nodes.start(2, patient.raft))
  await nodes.agree()
  const isMarked = (folder: string) => existsSync(join(nodes.directory(2), folder, 'old-copy'))
  expect([host.self, isMarked(''), isMarked('damaged')]).toEqual([3, false, true])
  expect(nodes.storageEvents.map(({ kind }) => kind)).toEqual(['old copy replaced'])
  const saved = { ...(readIdentity(nodes.directory(2)) as MemberIdentity), self: 2 }
  expect(() =>
    checkOwnAddress(saved, parseAddress(nodes.address(2)) as Address, { directory: 'c' }),
  ).toThrow('node 2, which is no longer a member')
})

test('on multi-paxos, an old copy catches up with its leader', async () => {
  const nodes = await steadyCluster('multi-paxos')
  const turnBack = await takeImage(nodes, 2)
  await nodes.start(2, patient['multi-paxos'])
  await nodes.fill('k', 2)
  await nodes.agree()
  await nodes.stop(2)
  turnBack()
  await nodes.start(2, patient['multi-paxos'])
  await nodes.agree()
  expect(nodes.valueAt(2, 'k1')).toBe('1')
})
