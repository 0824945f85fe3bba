import { cpSync, rmSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { LocalNodes } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { readIdentity } from './member-identity.ts'
import { haveMembersChanged } from './member-table.ts'

type Protocol = 'raft' | 'multi-paxos'

/** Three members have run at the addresses 0 to 2, in the directories 0 to 2. The addresses 3 to 5 are free. */
async function stopped(protocol: Protocol = 'raft') {
  const nodes = await LocalNodes.prepare(protocol)
  await nodes.startAll()
  await nodes.fill('a', 3)
  await nodes.agree()
  await nodes.stopAll()
  const addressesOf = (indexes: readonly number[]) => indexes.map((index) => nodes.address(index))
  const listing = (own: number, list: readonly number[]) =>
    `--id ${list.indexOf(own)} --nodes ${addressesOf(list).join()}`
  const stored = (directory: number) =>
    readIdentity(nodes.directory(directory))?.table.entries.map(({ address }) => address)
  /** Waits until every running member has stored these addresses. */
  const recorded = async (indexes: readonly number[]) => {
    const expected = addressesOf(indexes).join()
    await until(() => [...nodes.running.keys()].every((at) => stored(at)?.join() === expected))
    for (const at of nodes.running.keys()) expect(stored(at)).toEqual(addressesOf(indexes))
  }
  const copy = (from: number, to: number) => {
    rmSync(nodes.directory(to), { recursive: true, force: true })
    const filter = (file: string) => !/\/lock[^/]*$/.test(file)
    cpSync(nodes.directory(from), nodes.directory(to), { recursive: true, filter })
  }
  return { nodes, listing, recorded, copy }
}

describe.for(['raft', 'multi-paxos'] as const)('on %s', (protocol) => {
  test('all members move at once, with lists in any order, and later need no list', async () => {
    const { nodes, listing, recorded } = await stopped(protocol)
    await nodes.start(0, listing(4, [5, 4, 3]))
    await nodes.start(1, listing(5, [5, 3, 4]))
    await nodes.start(2, listing(3, [3, 4, 5]))
    await nodes.agree()
    await recorded([4, 5, 3])
    expect(haveMembersChanged(readIdentity(nodes.directory(0)) as never)).toBe(false)

    await nodes.stop(0)
    await nodes.start(0, listing(4, [4, 1, 2]))
    await nodes.stop(1)
    await nodes.agree()
    expect(nodes.valueAt(0, 'a2')).toBe('2')
  })

  test('each member takes the address of the next one', async () => {
    const { nodes, listing, recorded } = await stopped(protocol)
    for (const member of [0, 1, 2]) await nodes.start(member, listing(member + 1, [1, 2, 3]))
    await nodes.agree()
    await recorded([1, 2, 3])
  })

  test('the members swap their machines, and each machine keeps its flags', async () => {
    const { nodes, listing, recorded } = await stopped(protocol)
    for (const member of [0, 1, 2]) await nodes.start(member, listing((member + 1) % 3, [0, 1, 2]))
    await nodes.agree()
    await recorded([1, 2, 0])
  })

  test('a copy is refused while its original runs, even if the peers list its address', async () => {
    const { nodes, listing, recorded, copy } = await stopped(protocol)
    copy(2, 3)
    for (const member of [0, 1]) await nodes.start(member, listing(member, [0, 1, 3]))
    await nodes.start(2)
    await expect(nodes.start(3, `--join ${nodes.address(0)}`)).rejects.toThrow(
      `belongs to node 2, which already runs at ${nodes.address(2)}`,
    )
    await nodes.agree()
    await recorded([0, 1, 2])
  })

  test('a member is not mistaken for a node of another cluster at its old address', async () => {
    const { nodes, listing, recorded } = await stopped(protocol)
    const other = await LocalNodes.prepare(protocol)
    for (const member of [0, 1, 2]) await other.start(member, listing(member, [0, 1, 2]))
    await other.fill('b', 1)
    await other.agree()
    for (const member of [0, 1, 2]) await nodes.start(member, listing(member + 3, [3, 4, 5]))
    await recorded([3, 4, 5])
    await Promise.all([nodes.agree(), other.agree()])
    expect([nodes.valueAt(0, 'b0'), other.valueAt(0, 'a0')]).toEqual([undefined, undefined])
    expect([...nodes.failures, ...other.failures]).toEqual([])
  })
})

test('a copy at the address of another member gets nothing while its original is down', async () => {
  const { nodes, copy } = await stopped()
  copy(1, 2)
  await nodes.start(0)
  await nodes.start(2)
  await until(() => nodes.peerWarnings.length > 0)
  expect(nodes.peerWarnings.join()).toContain(
    'belongs to node 1, and this was the address of node 2',
  )
  expect(nodes.at(0).transport.connected()).toEqual([])
  await nodes.start(1)
  expect(await nodes.failureOf(2)).toContain(
    "a copy of another member's directory cannot replace it",
  )
  await nodes.agree()
})

test('a member that joins through one follower finds a leader that has moved', async () => {
  const { nodes, listing, recorded } = await stopped()
  for (const member of [0, 1, 2]) await nodes.start(member, listing(member + 1, [1, 2, 3]))
  const follower = ((await nodes.leader()) + 1) % 3
  await nodes.start(4, `--join ${nodes.address(follower + 1)}`)
  await nodes.agree()
  await recorded([1, 2, 3, 4])
})

test('a leader does not undo the update of a member that has yet to move', async () => {
  const { nodes, listing, recorded } = await stopped()
  await nodes.startAll()
  await nodes.agree()
  const leader = await nodes.leader()
  const { members } = nodes.at(leader)
  const moving = (leader + 1) % 3
  await members.update(members.idOf(moving), nodes.address(3))
  const addresses = [0, 1, 2].with(moving, 3)
  // The flags still lead to the member, so it keeps up.
  await nodes.fill('b', 3)
  await nodes.agree()
  await members.update(members.idOf(leader), nodes.address(leader))
  await recorded(addresses)

  await nodes.stop(moving)
  await nodes.start(moving, listing(3, addresses))
  await nodes.agree()
})

test('a member that was down while the cluster grew starts with the current list', async () => {
  const { nodes, listing, recorded } = await stopped()
  for (const member of [0, 1]) await nodes.start(member)
  await nodes.fill('b', 1)
  await nodes.start(3, `--join ${nodes.address(0)}`)
  await nodes.start(2, listing(2, [3, 2, 1, 0]))
  await nodes.agree()
  await recorded([0, 1, 2, 3])
})

test('a member says where it looks for a peer that it cannot reach', async () => {
  const { nodes, listing } = await stopped()
  await nodes.start(0, listing(0, [0, 1, 3]))
  await nodes.start(1)
  await until(() => nodes.unreachable.length === 2)
  const problem = `cannot reach node 2 at ${nodes.address(2)}`
  expect(nodes.unreachable.sort()).toEqual([problem, `${problem} (also tried ${nodes.address(3)})`])
})
