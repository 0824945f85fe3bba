// A service manager restarts members that have lost their directories, with their old flags.
import { cpSync, existsSync, rmSync } from 'node:fs'
import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import type { Raft } from '@quorate/protocols/raft/raft'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { type SeedOptions, seedDataDirectory } from '../node/seed-directory.ts'
import { LocalNodes, manualElections } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { memberPath, readIdentity } from './member-identity.ts'

async function join(nodes: LocalNodes, index: number, through: number, more = ''): Promise<void> {
  const { members, host } = await eventually(() =>
    nodes.start(index, `--join ${nodes.address(through)} ${more}`),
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

/** The tests later restart the first member with flags that list only itself, as kubeadm does. */
async function grownCluster(isRestored = false): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare('raft', 1)
  if (isRestored) await restore(nodes, 0, { nodes: 1 })
  await nodes.startToGrow()
  for (const index of [1, 2]) await join(nodes, index, 0)
  await nodes.fill('k', 3)
  await nodes.agree()
  return nodes
}

async function restore(nodes: LocalNodes, self: number, options: Partial<SeedOptions> = {}) {
  await seedDataDirectory({
    protocol: protocolNamed('raft') as Protocol,
    nodes: 3,
    snapshot: new EtcdStore().snapshot(),
    self,
    directory: nodes.directory(self),
    ...options,
  })
}

async function restoredCluster(): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare()
  for (const self of [0, 1, 2]) await restore(nodes, self)
  await nodes.startAll()
  await nodes.agree()
  return nodes
}

async function empty(nodes: LocalNodes, index: number): Promise<void> {
  await nodes.stop(index)
  rmSync(nodes.directory(index), { recursive: true })
}

test('an emptied first member stops before it has recorded anything, at every restart', async () => {
  const nodes = await grownCluster()
  await empty(nodes, 0)
  for (let restart = 0; restart < 2; restart++) {
    // Its own election timeout is shorter than the pauses between the attempts of its peers.
    const { host } = await nodes.start(0, '--param electionTimeoutMs=30 --param electionSpreadMs=1')
    expect(await nodes.failureOf(0)).toMatch(/has lost its data: .* is empty, but .* --join/)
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
    expect(await nodes.failureOf(0)).toMatch(/node 0 has lost its data.*quorate backup FILE --from/)
    await nodes.agree()
    expect([nodes.valueAt(1, 'k2'), nodes.valueAt(1, 'other0')]).toEqual(['2', undefined])
    await nodes.stopAll()
    await expect(nodes.start(0)).rejects.toThrow('node 0 has lost its data')
  },
)

test.each(['', '--cluster etcd-cluster'])(
  'so does the emptied first member of a restored cluster, if it has no data (flags: %s)',
  async (flags) => {
    const nodes = await grownCluster(true)
    await empty(nodes, 0)
    await nodes.stopAll()
    await nodes.startAll(flags)
    await nodes.leader()
    for (const index of [1, 2]) await nodes.start(index, `--join ${nodes.address(0)}`)
    expect(await nodes.failureOf(0)).toContain('node 0 has lost its data')
    await nodes.agree()
    expect(nodes.valueAt(1, 'k2')).toBe('2')
    await expect(nodes.start(0, flags)).rejects.toThrow('node 0 has lost its data')
  },
)

test('a cluster of one with data only warns when a member of a restored cluster dials it', async () => {
  const nodes = await grownCluster(true)
  await empty(nodes, 0)
  await nodes.stopAll()
  await nodes.startAll()
  await nodes.fill('own', 1)
  const identity = readIdentity(nodes.directory(0))
  nodes.reasons.length = 0
  await nodes.start(1, `--join ${nodes.address(0)}`)
  await until(() => nodes.reasons.some((reason) => reason.includes('another')))
  await nodes.fill('later', 1)
  expect(nodes.failures.size).toBe(0)
  expect(nodes.peerWarnings.join()).toContain('a node of another cluster expects')
  expect(readIdentity(nodes.directory(0))).toEqual(identity)
})

test('a member that a second restore has left out stops a single node, but not a majority, which waits for it', async () => {
  const nodes = await restoredCluster()
  for (const index of [0, 1]) {
    await empty(nodes, index)
    await restore(nodes, index)
  }
  await nodes.start(0)
  expect(await nodes.failureOf(0)).toMatch(/Its peer, node 2 at .* left out node 2, stop node 2/)
  await nodes.stop(2)
  for (const index of [0, 1]) await nodes.start(index)
  await until(() => [0, 1].every((index) => nodes.at(index).transport.connected().length === 1))
  // Node 2 may have warned about node 0 before it was stopped.
  nodes.peerWarnings.length = 0
  await nodes.start(2)
  const count = (part: string) => nodes.peerWarnings.filter((text) => text.includes(part)).length
  await until(() => count('an earlier restore') === 2 && count('restored again there') === 2)
  await empty(nodes, 2)
  await restore(nodes, 2)
  await nodes.start(2)
  await nodes.agree()
  expect(nodes.failures.size).toBe(0)
})

test.each(['', '--cluster other'])(
  'a member that alone was restored warns that its peers are of another cluster (their flags: %s)',
  async (flags) => {
    const nodes = await LocalNodes.prepare()
    await nodes.startWithoutWaiting([1, 2], flags)
    await nodes.fill('k', 1)
    await nodes.agree()
    await restore(nodes, 0)
    await nodes.start(0)
    const isWarning = (text: string) => /but node \d at .* belongs to another cluster/.test(text)
    await until(() => nodes.peerWarnings.filter(isWarning).length === 2)
    expect(nodes.failures.size).toBe(0)
  },
)

test('the survivors of a restored cluster do not stop the restored node that replaces it', async () => {
  const nodes = await grownCluster(true)
  const snapshot = nodes.at(0).host.application.snapshot()
  await empty(nodes, 0)
  await restore(nodes, 0, { nodes: 1, snapshot })
  nodes.reasons.length = 0
  await nodes.start(0)
  await until(() => nodes.reasons.some((reason) => reason.includes('another')))
  expect([nodes.failures.size, nodes.at(0).host.isRunning]).toEqual([0, true])
})

test.each(['raft', 'multi-paxos'] as const)(
  'on %s, empty members stop if a backup was restored only on their peer',
  async (protocol) => {
    const nodes = await LocalNodes.prepare(protocol)
    const backup = { protocol: protocolNamed(protocol) as Protocol }
    await restore(nodes, 0, backup)
    await nodes.start(0)
    for (const index of [1, 2]) {
      await nodes.start(index)
      expect(await nodes.failureOf(index)).toMatch(/node 0 .* was restored.* the same backup/)
      rmSync(nodes.directory(index), { recursive: true })
    }
    for (const index of [1, 2]) {
      await restore(nodes, index, backup)
      await nodes.start(index)
    }
    await nodes.agree()
  },
)

test('they also stop if they have formed a cluster, but no client has written to it', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startWithoutWaiting([1, 2])
  await nodes.agree()
  await restore(nodes, 0)
  await nodes.start(0)
  await until(() => nodes.failures.size > 0)
  expect([...nodes.failures.values()][0]).toContain('would serve no data')
})

test('a restored directory does not stop a cluster that has writes, even one that has never met that member', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startWithoutWaiting([1, 2])
  await nodes.fill('k', 1)
  await nodes.agree()
  await restore(nodes, 0)
  await nodes.start(0)
  // Node 0 warns too, and may do so first. Only a member's own warning shows that it has decided to keep running.
  const hasWarned = (index: number) =>
    nodes.peerWarnings.some((text) =>
      text.includes(`a backup, but ${nodes.directory(index)} was not`),
    )
  await until(() => [1, 2].every(hasWarned) || nodes.failures.size > 0)
  expect([...nodes.failures.values()]).toEqual([])
  await nodes.fill('later', 1)
  expect(nodes.failures.size).toBe(0)
})

test('a member that took an emptied node for a new one stops when it meets a peer that knows better', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startWithoutWaiting([0, 2])
  await nodes.fill('a', 1)
  await nodes.stop(0)
  await nodes.startWithoutWaiting([1])
  await nodes.fill('b', 1)
  await empty(nodes, 1)
  await nodes.stop(2)
  await nodes.startWithoutWaiting([0, 1])
  await nodes.agree()
  await nodes.start(2)
  const dispute = /know node 1 with different data directories.* run 'quorate recover'/
  expect(await nodes.failureOf(0)).toMatch(dispute)
  expect(await nodes.failureOf(1)).toContain('node 1 has lost its data')
  expect([...nodes.running.keys()]).toEqual([2])
})

test('a copy from before the cluster grew stops, and the current directory is still accepted', async () => {
  const nodes = await LocalNodes.prepare('raft', 1)
  await nodes.startToGrow('--param snapshotEntries=1000')
  await nodes.agree()
  const copy = { directory: temporaryDirectory() }
  cpSync(nodes.directory(0), copy.directory, {
    recursive: true,
    filter: (path) => !/\/lock[^/]*$/.test(path),
  })
  for (const index of [1, 2]) await join(nodes, index, 0)
  await nodes.stop(0)
  await nodes.start(0, '', copy)
  expect(await nodes.failureOf(0)).toContain('with its own directory')
  await nodes.start(0, `--join ${nodes.address(1)}`)
  await nodes.fill('k', 1)
  await nodes.agree()
  expect([nodes.failures.size, nodes.valueAt(0, 'k0')]).toEqual([0, '0'])
})

test('a survivor does not adopt the newer member table of a cluster that an emptied member founded', async () => {
  const nodes = await grownCluster()
  await empty(nodes, 0)
  await nodes.stopAll()
  await nodes.startAll()
  const { members } = nodes.at(0)
  for (let change = 0; change < 10; change++)
    await eventually(() => members.update(members.idOf(0), nodes.address(0)))
  const survivor = await nodes.start(2, `--join ${nodes.address(0)}`)
  expect(await nodes.failureOf(0)).toContain('node 0 has lost its data')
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
      await nodes.start(2, [manualElections, flags, members].filter(Boolean).join(' '))
      expect(await nodes.failureOf(2)).toContain('has lost its data')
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
  await nodes.start(2, manualElections)
  expect(await nodes.failureOf(2)).toContain('node 2 has lost its data')
  expect([...nodes.running.keys()]).toEqual([0, 1])
})

test.each([
  ['new', ''],
  ['restored', 'prod'],
])(
  'a survivor of a %s cluster stops emptied members whose list has another size than the first one',
  async (origin, cluster) => {
    const nodes = await LocalNodes.prepare()
    for (const self of origin === 'restored' ? [0, 1, 2] : [])
      await restore(nodes, self, { cluster })
    await nodes.startAll()
    await nodes.fill('k', 1)
    await join(nodes, 3, 0, `--cluster=${cluster}`)
    await nodes.stop(2)
    for (const index of [0, 1]) await empty(nodes, index)
    const list = `--nodes ${nodes.address(0)},${nodes.address(1)} ${manualElections}`
    for (const index of [0, 1]) await nodes.start(index, `--id ${index} ${list}`)
    for (const index of [0, 1]) expect(await nodes.failureOf(index)).toContain('has lost its data')
    expect([...nodes.running.keys()]).toEqual([3])
  },
)

test.each([
  ['only some of the members', [0]],
  ['one member and an outdated address', [0, 5]],
])('a survivor whose list has %s stops all emptied initial members', async (_, listed) => {
  const nodes = await LocalNodes.prepare()
  await nodes.startAll()
  await nodes.fill('k', 1)
  await join(nodes, 3, 0)
  await nodes.stopAll()
  for (const index of [0, 1, 2]) rmSync(nodes.directory(index), { recursive: true })
  await nodes.startAll(manualElections)
  const list = [3, ...listed].map((index) => nodes.address(index))
  await nodes.start(3, `--id 0 --nodes ${list.join()} --join ${nodes.address(0)}`)
  for (const index of [0, 1, 2]) expect(await nodes.failureOf(index)).toContain('has lost its data')
  expect([...nodes.running.keys()]).toEqual([3])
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
