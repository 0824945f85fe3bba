import { rmSync } from 'node:fs'
import { DecodeError, encode } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { PeerAuthorizer } from '../network/handshake.ts'
import { LocalNodes, manualElections, withRetries } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import type { ClusterMembers } from './cluster-members.ts'
import { Change } from './member-table.ts'

async function started(initialMembers = 3): Promise<LocalNodes> {
  const nodes = await LocalNodes.prepare('raft', initialMembers)
  await (initialMembers === 1
    ? nodes.startToGrow(manualElections)
    : nodes.startAll(manualElections))
  nodes.at(0).host.setTimer('election', 0)
  await nodes.fill('a', 20)
  await nodes.agree()
  return nodes
}

function votersAt(nodes: LocalNodes, index: number): string {
  return nodes
    .at(index)
    .members.list()
    .filter(({ isLearner }) => !isLearner)
    .map(({ node }) => node)
    .join()
}

function joining(nodes: LocalNodes, through: number): string {
  return `${manualElections} --join http://${nodes.address(through)}`
}

test('a node that lost its directory is refused, and comes back as a new member with --join', async () => {
  const nodes = await started()
  await nodes.stop(2)
  rmSync(nodes.directory(2), { recursive: true })
  const amnesiac = await nodes.start(2, manualElections)
  await until(() => nodes.failures.has(2))
  expect(nodes.failures.get(2)).toMatch(
    /node 2 has lost its data: it has run before with other data .* --join/,
  )
  expect(amnesiac.host.positions.recorded).toBe(0)

  await nodes.start(2, joining(nodes, 1))
  await until(() => votersAt(nodes, 2) === '0,1,3')
  await nodes.stop(2)
  expect((await nodes.start(2, manualElections)).host.self).toBe(3)
  await nodes.stop(1)
  await nodes.agree()
  expect(nodes.valueAt(2, 'a0')).toBe('0')
})

test('a join that waits for a leader is dropped when its node asks again after a restart', async () => {
  const nodes = await LocalNodes.prepare('raft', 3)
  await nodes.startAll(manualElections)
  const request = encode(Change, { kind: 'join', address: nodes.address(3), replaces: undefined })
  const members = nodes.at(1).members as ClusterMembers
  const [first, second] = [members.join(request), members.join(request)]
  await expect(first).rejects.toMatchObject({ reason: 'timed out' })
  nodes.at(0).host.setTimer('election', 0)
  await second
  expect(members.list().map(({ node }) => node)).toEqual([0, 1, 2, 3])
})

test('a node that never met the lost member learns of it from the others', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.startWithoutWaiting([0, 1])
  await nodes.fill('a', 1)
  await nodes.stop(1)
  await nodes.startWithoutWaiting([2])
  await nodes.agree()
  await nodes.stop(0)
  rmSync(nodes.directory(1), { recursive: true })
  await nodes.start(1)
  await until(() => nodes.failures.has(1))
  expect([...nodes.running.keys()]).toEqual([2])
})

test('a learner is added, joins and is promoted; the initial member is removed while it leads', async () => {
  const nodes = await started(1)
  const { members } = nodes.at(0)
  const { id } = await members.add(`http://${nodes.address(1)}`, 'learner')
  await expect(members.promote(id)).rejects.toMatchObject({ reason: 'learner behind' })
  await nodes.start(1, joining(nodes, 0))
  await nodes.agree()
  expect(votersAt(nodes, 0)).toBe('0')
  await withRetries(
    () => members.promote(id),
    () => votersAt(nodes, 0) === '0,1',
  )
  await members.remove(members.idOf(0))
  await until(() => nodes.failures.has(0))
  await expect(nodes.start(0)).rejects.toThrow('node 0 was removed from its cluster')
  await nodes.fill('b', 20)
  await nodes.stop(1)
  // The address book now comes from a snapshot.
  const last = await nodes.start(1, `--join ${nodes.address(0)}`)
  await nodes.agree()
  expect((await last.members.add(nodes.address(2), 'voter')).node).toBe(2)
  expect(last.members.clusterId).toBe(members.clusterId)
})

test('a node that was down discovers a member that joined meanwhile', async () => {
  const nodes = await started()
  await nodes.stop(2)
  await nodes.start(3, joining(nodes, 0))
  await until(() => votersAt(nodes, 3) === '0,1,2,3')
  await nodes.agree()
  await nodes.stop(1)
  await nodes.stop(3)
  await nodes.stop(0)
  await nodes.start(3, `--join ${nodes.address(0)}`)
  const away = await nodes.start(2)
  await until(() => away.transport.connected().includes(3))
  await nodes.start(1)
  await nodes.agree()
  expect(votersAt(nodes, 2)).toBe('0,1,2,3')
})

test('an initial member moves to another address, though the flags of the others still name the old one', async () => {
  const nodes = await started()
  const { members } = nodes.at(1)
  await nodes.stop(2)
  await members.update(members.idOf(2), nodes.address(4))
  await nodes.fill('b', 1)
  await nodes.start(
    2,
    `${manualElections} --nodes ${[0, 1, 4].map((index) => nodes.address(index)).join()}`,
  )
  await nodes.agree()
  expect(members.list()[2]?.peerUrl).toBe(`http://${nodes.address(4)}`)
})

test('invalid changes, and changes that would lose the quorum, are refused', async () => {
  const nodes = await started()
  const { members } = nodes.at(1)
  await nodes.stop(2)
  await until(() => nodes.at(0).transport.connected().length === 1)
  await expect(members.remove(members.idOf(1))).rejects.toMatchObject({ reason: 'no quorum left' })
  await expect(members.remove(5n)).rejects.toMatchObject({ reason: 'not found' })
  await expect(members.promote(members.idOf(0))).rejects.toMatchObject({ reason: 'not a learner' })
  await expect(members.add(nodes.address(0), 'voter')).rejects.toMatchObject({
    reason: 'url exists',
  })
  await expect(members.add('http://a b', 'voter')).rejects.toMatchObject({ reason: 'bad url' })
  await expect(nodes.start(3, `${joining(nodes, 1)} --replace 0`)).rejects.toThrow(
    'is still running',
  )
  await expect(nodes.start(3, `${joining(nodes, 1)} --cluster x`)).rejects.toThrow(
    "cluster 'x' is not ''",
  )
  expect(votersAt(nodes, 0)).toBe('0,1,2')
})

test('after first contact with a peer, a directory rejects flags that name another cluster', async () => {
  const nodes = await LocalNodes.prepare()
  await nodes.start(0, '--cluster mistyped')
  await nodes.stop(0)
  await nodes.startAll()
  await nodes.stopAll()
  await expect(nodes.start(0, '--cluster x')).rejects.toThrow("but --cluster says 'x'")
  await expect(nodes.start(0, `--nodes ${nodes.address(0)}`)).rejects.toThrow(
    'a cluster of 3, but --nodes lists 1',
  )
})

test('a Raft leader that is stopped transfers leadership, with no election timeout', async () => {
  const nodes = await started()
  await nodes.stop(0)
  await nodes.fill('b', 1)
  expect(nodes.valueAt(await nodes.leader(), 'a19')).toBe('19')
})

test('Multi-Paxos does not wait for a leader whose connections have closed', async () => {
  const nodes = await LocalNodes.prepare('multi-paxos')
  await nodes.startAll('--param leaderTimeoutMs=600000 --param heartbeatMs=200')
  nodes.at(0).host.setTimer('leader', 0)
  await nodes.fill('a', 1)
  await nodes.agree()
  await nodes.stop(0)
  await nodes.fill('b', 1)
  await expect(nodes.at(1).members.add(nodes.address(3), 'voter')).rejects.toMatchObject({
    reason: 'unsupported',
  })
})

test("--join also accepts a member's client port", async () => {
  const nodes = await LocalNodes.prepare('raft', 1)
  await nodes.startToGrow(`--client-port ${nodes.address(2).split(':')[1]}`)
  await nodes.fill('a', 1)
  const other = await LocalNodes.prepare('raft', 1)
  await other.start(0)
  await other.stop(0)
  await expect(other.start(0, joining(nodes, 2))).rejects.toThrow('there would be two clusters')
  expect((await nodes.start(1, joining(nodes, 2))).host.self).toBe(1)
})

test('random bytes are no member identity, history of runs or join request', async () => {
  const nodes = await LocalNodes.prepare()
  const gate = (await nodes.start(0)).transport.gate as PeerAuthorizer
  const identity = gate.identity()
  await fc.assert(
    fc.asyncProperty(fc.uint8Array(), fc.nat(identity.length - 20), async (bytes, kept) => {
      const garbled = Buffer.concat([identity.subarray(0, kept), bytes, Uint8Array.of(0xff)])
      expect(() => gate.refusalOf(1, garbled, true)).toThrow(DecodeError)
      expect(() => gate.refusalOfRuns(1, Uint8Array.of(...bytes, 0xff), true)).toThrow(DecodeError)
      await expect(gate.join(bytes)).rejects.toThrow()
    }),
  )
  expect(gate.identity()).toEqual(identity)
})
