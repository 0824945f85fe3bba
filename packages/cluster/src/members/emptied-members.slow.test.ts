// A service manager restarts members that have lost their directories, with their old flags.
import { cpSync, existsSync, rmSync } from 'node:fs'
import { EtcdStore } from '@quorate/core/machines/etcd'
import type { Protocol } from '@quorate/core/model'
import { protocolNamed, type Raft } from '@quorate/core/protocols'
import { expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { memberPath } from './member-identity.ts'

/** The node never campaigns, however slow the machine is. */
const patient = '--param electionTimeoutMs=600000'

async function join(nodes: LocalNodes, index: number, through: number): Promise<void> {
  const { members, host } = await eventually(() =>
    nodes.start(index, `--join ${nodes.address(through)}`),
  )
  await until(() => members.list().some(({ node, isLearner }) => node === host.self && !isLearner))
  // A joint configuration still needs a majority of the old voters, so emptying one of them would stop the cluster.
  await until(() =>
    [...nodes.running.values()].every(({ host: { node } }) => {
      const raft = node as Raft
      return raft.isVoter(host.self) && !raft.isJoint
    }),
  )
}

/** As with kubeadm, the first member's flags list only itself. */
async function grownCluster(): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare('raft', 1)
  await nodes.startAll()
  for (const index of [1, 2]) await join(nodes, index, 0)
  await nodes.fill('k', 3)
  await nodes.agree()
  return nodes
}

async function restoredCluster(): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare()
  const backup = {
    protocol: protocolNamed('raft') as Protocol,
    nodes: 3,
    snapshot: new EtcdStore().snapshot(),
  }
  for (const self of [0, 1, 2])
    await seedDataDirectory({ ...backup, self, directory: nodes.directory(self) })
  await nodes.startAll()
  await nodes.agree()
  return nodes
}

async function empty(nodes: LocalNodes, index: number): Promise<void> {
  await nodes.stop(index)
  rmSync(nodes.directory(index), { recursive: true })
}

async function failureOf(nodes: LocalNodes, index: number): Promise<string | undefined> {
  await until(() => nodes.failures.has(index))
  const failure = nodes.failures.get(index)
  nodes.failures.delete(index)
  return failure
}

test('an emptied first member stops before it has recorded anything, at every restart', async () => {
  const nodes = await grownCluster()
  await empty(nodes, 0)
  for (let restart = 0; restart < 2; restart++) {
    // Its own election timeout is shorter than the pauses between the attempts of its peers.
    const { host } = await nodes.start(0, '--param electionTimeoutMs=30 --param electionSpreadMs=1')
    expect(await failureOf(nodes, 0)).toMatch(/has lost its data: .* is empty, but .* --join/)
    expect([host.positions.recorded, existsSync(memberPath(nodes.directory(0)))]).toEqual([
      0,
      false,
    ])
  }
  await join(nodes, 0, 1)
  await nodes.agree()
  expect(nodes.valueAt(0, 'k2')).toBe('2')
})

test.each([false, true])(
  'an emptied first member that served while its peers were down stops for good (replaced before: %s)',
  async (wasReplaced) => {
    const nodes = await grownCluster()
    if (wasReplaced) {
      await empty(nodes, 0)
      await join(nodes, 0, 1)
      await until(() => [1, 2].every((index) => !nodes.at(index).transport.hasPeer(0)))
    }
    await empty(nodes, 0)
    await nodes.stopAll()
    await nodes.startAll()
    await nodes.fill('other', 1)
    for (const index of [1, 2]) await nodes.start(index, `--join ${nodes.address(0)}`)
    expect(await failureOf(nodes, 0)).toMatch(
      /node 0 has lost its data.*quorate backup FILE --from/,
    )
    await nodes.agree()
    expect([nodes.valueAt(1, 'k2'), nodes.valueAt(1, 'other0')]).toEqual(['2', undefined])
    await nodes.stopAll()
    await expect(nodes.start(0)).rejects.toThrow('node 0 has lost its data')
  },
)

test('a survivor does not adopt the newer member table of a cluster that an emptied member founded', async () => {
  const nodes = await grownCluster()
  await empty(nodes, 0)
  await nodes.stopAll()
  await nodes.startAll()
  const { members } = nodes.at(0)
  for (let change = 0; change < 10; change++)
    await eventually(() => members.update(members.idOf(0), nodes.address(0)))
  const survivor = await nodes.start(2, `--join ${nodes.address(0)}`)
  expect(await failureOf(nodes, 0)).toContain('node 0 has lost its data')
  expect(survivor.members.list()).toHaveLength(3)
})

test('a cluster of one keeps serving when a node that should have joined dials it', async () => {
  const nodes = await LocalNodes.prepare('raft', 1)
  await nodes.startAll()
  await nodes.fill('k', 1)
  const other = await LocalNodes.prepare('raft', 2)
  await other.start(1, `--nodes ${nodes.address(0)},${other.address(1)}`)
  await until(() => other.reasons.some((reason) => reason.includes('another list of members')))
  await nodes.fill('later', 1)
  expect([nodes.failures.size, other.failures.size]).toEqual([0, 0])
})

test('a restored cluster stops an emptied member, whichever name and members its flags have', async () => {
  const nodes = await restoredCluster()
  await empty(nodes, 2)
  for (const flags of ['', '--cluster etcd-cluster']) {
    for (const members of ['', `--id 0 --nodes ${nodes.address(2)}`]) {
      await nodes.start(2, [patient, flags, members].filter(Boolean).join(' '))
      expect(await failureOf(nodes, 2)).toContain('has lost its data')
    }
  }
  expect([...nodes.running.keys()]).toEqual([0, 1])
})

test('an emptied member stops although every node in its flags has been replaced', async () => {
  const nodes = await restoredCluster()
  for (const index of [0, 1]) {
    await empty(nodes, index)
    await join(nodes, index, 2)
  }
  await empty(nodes, 2)
  await nodes.start(2, patient)
  expect(await failureOf(nodes, 2)).toContain('node 2 has lost its data')
  expect([...nodes.running.keys()]).toEqual([0, 1])
})

test('a repair that was interrupted after joining is repeated at the next start', async () => {
  const nodes = await restoredCluster()
  const directory = nodes.directory(2)
  await nodes.stop(2)
  rmSync(`${directory}/log`)
  const beforeRepair = temporaryDirectory()
  cpSync(directory, beforeRepair, { recursive: true })
  expect((await nodes.start(2)).host.self).toBeGreaterThan(2)
  await empty(nodes, 2)
  cpSync(beforeRepair, directory, { recursive: true })
  expect((await nodes.start(2)).host.self).toBeGreaterThan(3)
  await nodes.agree()
  expect(nodes.at(2).members.list()).toHaveLength(3)
})
