import { cpSync, mkdirSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Raft } from '@quorate/protocols/raft/raft'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parseNodeOptions } from '../config/node-options.ts'
import { type Address, addressText } from '../network/address.ts'
import { FrameDecoder } from '../network/frame-decoder.ts'
import { writeFrame } from '../network/frame-writer.ts'
import {
  decodeHandshake,
  encodeHandshake,
  type Hello,
  maxHandshakeBytes,
} from '../network/handshake.ts'
import { ensureNodeKey, writePublicKeys } from '../network/node-keys.ts'
import { ClusterNode } from '../node/cluster-node.ts'
import { LocalNodes, manualElections } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { ensureClientKey } from '../wire/client-keys.ts'
import { transferLeadership } from './leadership-transfer.ts'
import { readIdentity } from './member-identity.ts'
import { haveMembersChanged, memberAddress } from './member-table.ts'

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

  test('the directory that a member has left behind never takes its place', async () => {
    const { nodes, listing, recorded, copy } = await stopped(protocol)
    copy(2, 3)
    for (const at of [0, 1, 3]) await nodes.start(at, listing(at, [0, 1, 3]))
    await recorded([0, 1, 3])
    await nodes.stop(1)
    await nodes.fill('b', 1)
    await nodes.stopAll()

    // These two lack the write, and both have their old flags.
    for (const at of [1, 2]) await nodes.start(at)
    expect(await nodes.failureOf(2)).toContain('is an old copy')
    await nodes.start(3, listing(3, [0, 1, 3]))
    await nodes.agree()
    expect(nodes.valueAt(1, 'b0')).toBe('0')
  })

  test('a survivor that has moved stops an emptied member that lists its old address', async () => {
    const { nodes, listing, recorded } = await stopped(protocol)
    for (const member of [0, 1, 2])
      await nodes.start(member, listing(member === 1 ? 3 : member, [0, 3, 2]))
    await recorded([0, 3, 2])
    for (const member of [0, 2]) await nodes.stop(member)
    rmSync(nodes.directory(0), { recursive: true })
    await nodes.start(0)
    expect(await nodes.failureOf(0)).toContain('has lost its data')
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
  expect(await nodes.failureOf(2)).toMatch(
    // Either the copy finds its original first, or a peer reports the original's new run.
    /a copy of another member's directory cannot replace it|is an old copy/,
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
  await nodes.stop(moving)
  await members.update(members.idOf(moving), nodes.address(3))
  const addresses = [0, 1, 2].with(moving, 3)
  await nodes.start(moving)
  await nodes.fill('b', 20)
  await nodes.agree()
  await nodes.stop(moving)
  await recorded(addresses)

  await nodes.start(moving, listing(3, addresses))
  await nodes.agree()
  await recorded(addresses)
})

test('a member moves back to its first address, where the old flags of its peers find it', async () => {
  const { nodes, listing, recorded } = await stopped()
  for (const member of [0, 1, 2]) await nodes.start(member, listing(member || 3, [3, 1, 2]))
  await recorded([3, 1, 2])
  await nodes.stopAll()
  await nodes.startAll()
  await recorded([0, 1, 2])
})

test.for([
  ['keeps the old address, and has the new one at its position', [0, 2, 1], ''],
  ['lacks the old address', [2, 4, 0], '--replace 2'],
] as const)(
  'a member takes the address of a lost one, with a list that %s',
  async ([, list, replace]) => {
    const { nodes, listing, recorded } = await stopped()
    await nodes.start(0, listing(0, list))
    await nodes.start(1, listing(2, list))
    await nodes.agree()
    await nodes.start(3, `--listen ${nodes.address(1)} --join ${nodes.address(0)} ${replace}`)
    await recorded([0, 2, 1])
    await nodes.agree()
    expect(nodes.at(0).members.list()).toMatchObject([{ node: 0 }, { node: 1 }, { node: 3 }])
  },
)

test('a member that joined later does not stop a new cluster on the old addresses', async () => {
  const { nodes, listing, recorded } = await stopped()
  for (const member of [0, 1]) await nodes.start(member)
  await nodes.fill('b', 1)
  await nodes.start(3, `--listen ${nodes.address(2)} --join ${nodes.address(0)}`)
  await nodes.agree()
  await until(() => nodes.at(0).members.list().length === 3)
  await nodes.stopAll()
  const other = await LocalNodes.prepare()
  for (const member of [0, 1, 2]) await other.start(member, listing(member, [0, 1, 2]))
  await other.agree()
  await nodes.start(3, listing(5, [3, 4, 5]))
  await until(() => nodes.reasons.join().includes('has not shown that it is node'))
  for (const member of [0, 1]) await nodes.start(member, listing(member + 3, [3, 4, 5]))
  await Promise.all([nodes.agree(), other.agree()])
  await recorded([3, 4, 5])
  expect([...nodes.failures, ...other.failures]).toEqual([])
})

/** Elects whichever of two members has the more up-to-date log, since the other one cannot win. */
async function electByLog(nodes: LocalNodes): Promise<void> {
  const running = [...nodes.running.values()]
  await until(() => running.every(({ transport }) => transport.connected().length === 1))
  const [latest] = running
    .map(({ host }) => host.node as Raft)
    .sort((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex)
  // A member may have stopped during a leadership transfer, and so have voted in a later term.
  const highestTerm = Math.max(...running.map(({ host }) => host.status.term))
  while (latest && latest.currentTerm <= highestTerm) latest.startElection(true)
}

/** Transfers the leadership to this member. Only one other member may be running. */
async function transferTo(nodes: LocalNodes, index: number): Promise<void> {
  for (let leader = await nodes.leader(); leader !== index; leader = await nodes.leader()) {
    const { host, transport } = nodes.at(leader)
    await transferLeadership(host, transport)
  }
}

test.for([
  ['a change of members records its new address', 4, [0, 1, 3, 4]],
  ['a node that joins at its new address replaces it', 3, [0, 1, 3]],
] as const)('if a member went down before its move was committed, %s', async ([, at, expected]) => {
  const { nodes, listing, recorded } = await stopped()
  // Only member 1 finds member 2 at its new address, and it leads only after member 2 has stopped.
  await nodes.start(0, manualElections)
  await nodes.start(1, `${listing(1, [0, 1, 3])} ${manualElections}`)
  await electByLog(nodes)
  await transferTo(nodes, 0)
  await nodes.agree()
  await nodes.start(2, `${listing(3, [0, 1, 3])} ${manualElections}`)
  await until(() => nodes.at(1).transport.connected().includes(2))
  // The search notes an open link at its next check.
  await sleep(300)
  await nodes.stop(2)
  await transferTo(nodes, 1)
  await nodes.start(at, `--join ${nodes.address(1)}`)
  await recorded(expected)
})

test('a member that was away is found by one that joined since, whose list lacks it', async () => {
  const { nodes, listing } = await stopped()
  for (const member of [0, 1]) await nodes.start(member)
  await nodes.fill('b', 1)
  await nodes.start(3, `--join ${nodes.address(0)}`)
  await nodes.agree()
  await nodes.stopAll()
  await nodes.start(2)
  await nodes.start(3, listing(3, [0, 3]))
  await until(() => nodes.at(2).transport.connected().length > 0)
  expect(nodes.at(2).transport.connected()).toEqual([3])
})

test('an emptied majority exits beside a survivor that has another position in the list', async () => {
  const { nodes, listing } = await stopped()
  const list = [2, 0, 1]
  for (const member of [0, 1]) {
    rmSync(nodes.directory(member), { recursive: true })
    await nodes.start(member, listing(member, list))
  }
  await nodes.start(2, listing(2, list))
  for (const member of [0, 1]) expect(await nodes.failureOf(member)).toContain('has lost its data')
  expect([...nodes.running.keys()]).toEqual([2])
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

test('a member that peers reach under another address stores the table that has that address', async () => {
  const { nodes, listing, recorded } = await stopped()
  // As behind a gateway that forwards a port, but not for connections from inside.
  const proxyFor = (address: Address) =>
    addressText(address) === nodes.address(3) ? memberAddress(nodes.address(2)) : address
  for (const member of [0, 1]) await nodes.start(member, '', { proxyFor })
  await nodes.agree()
  const { members } = nodes.at(0)
  await members.update(members.idOf(2), nodes.address(3))
  await nodes.start(2, listing(2, [0, 1, 2]))
  await recorded([0, 1, 3])
})

test('a member says where it looks for a peer that it cannot reach', async () => {
  const { nodes, listing } = await stopped()
  await nodes.start(0, listing(0, [0, 1, 3]))
  await nodes.start(1)
  await until(() => nodes.unreachable.length === 2)
  const problem = `cannot reach node 2 at ${nodes.address(2)}`
  expect(nodes.unreachable.sort()).toEqual([problem, `${problem} (also tried ${nodes.address(3)})`])
})

test('a node of a Byzantine protocol dials each peer only at its position in the list', async () => {
  const nodes = await LocalNodes.prepare()
  const all = [0, 1, 2, 3]
  const keys = nodes.directory(5)
  for (const node of all) mkdirSync(nodes.directory(node))
  writePublicKeys(
    keys,
    all.map((node) => ensureNodeKey(nodes.directory(node))),
  )
  writePublicKeys(join(dirname(keys), 'client-keys'), [ensureClientKey(dirname(keys))])
  const start = async (list: readonly number[]) => {
    const flags = `--protocol pbft --id ${list.indexOf(0)} --nodes ${list.map((index) => nodes.address(index)).join()}`
    const words = [...flags.split(' '), '--data', nodes.directory(0), '--keys', keys]
    const node = await ClusterNode.start(parseNodeOptions(words), {
      failed: (error) => expect.unreachable(error.message),
    })
    onTestFinished(() => node.stop())
    return node
  }
  await (await start(all)).stop()
  await expect(start([1, 0, 2, 3])).rejects.toThrow('belongs to node 0, but --id says 1')

  // Node 1 refuses its own handshake, which would otherwise start a search for the others at its address.
  const dialled = new Set<number>()
  const faulty = createServer((socket) => {
    const decoder = new FrameDecoder(maxHandshakeBytes)
    socket
      .on('error', () => {})
      .on('data', (chunk: Buffer) =>
        decoder.feed(chunk, (frame) => {
          dialled.add((decodeHandshake(frame) as Hello).to)
          writeFrame(socket, encodeHandshake({ kind: 'refused', reason: 'no' }))
          socket.end()
        }),
      )
  }).listen(memberAddress(nodes.address(1)))
  onTestFinished(() => void faulty.close())
  const { transport } = await start(all)
  await until(() => (transport.traffic().get(1)?.failures ?? 0) >= 5)
  expect([...dialled]).toEqual([1])
})
