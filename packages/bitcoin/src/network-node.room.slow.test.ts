/** Situations from public bug reports about small proof-of-work networks. */

import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { fast } from '@quorate/bitcoin-rules'
import { expect, onTestFinished, test } from 'vitest'
import { NetworkClient } from './network/network-client.ts'
import { decodeNodeInfo, encodeNodeInfo } from './network/node-info.ts'
import { writeSide } from './network/partition-side.ts'
import { systemSeconds } from './node/node-clock.ts'
import { encodeFrame, FrameReader } from './p2p/frames.ts'
import { bootstrapBackdated } from './testing/backdated-network.ts'
import {
  agreed,
  joinNetwork,
  mineBlocks,
  newDirectory,
  startNetwork,
  startNode,
  type TestNode,
} from './testing/private-network.ts'
import { coin, eventually, someone } from './testing/started.ts'

const peersOf = (node: TestNode) =>
  node
    .status()
    .peers.map(({ name }) => name)
    .sort()
const noticeOf = (node: TestNode, wanted: string) =>
  node.status().notices.find(({ kind }) => kind === wanted)?.text
const stateAt = (node: TestNode, id: string) => eventually(() => node.payment(id)?.state)

async function startBackdated(height: number, ageSeconds = 0): Promise<TestNode> {
  const directory = newDirectory()
  await bootstrapBackdated({
    directory,
    name: 'alice',
    height,
    ageSeconds,
    targetSpacingSeconds: 1,
  })
  return await startNode({ directory })
}

/** An address for a node, through which no addresses and only this many blocks ever arrive. */
async function stallingProxy({ peerPort }: TestNode, blocks: number): Promise<string> {
  let passed = 0
  const server = createServer((client) => {
    const [upstream, frames] = [connect(peerPort, '127.0.0.1'), new FrameReader(fast)]
    client.on('error', () => {}).on('close', () => upstream.destroy())
    upstream.on('error', () => {}).on('close', () => client.destroy())
    const requests = new FrameReader(fast)
    client.on('data', (chunk: Buffer) => {
      for (const frame of requests.read(chunk)) {
        // Without the client's port, the node cannot go around the proxy.
        const hidden = frame.command === 'nodeinfo' && { ...decodeNodeInfo(frame.payload), port: 0 }
        upstream.write(encodeFrame(hidden ? encodeNodeInfo(hidden) : frame, fast))
      }
    })
    upstream.on('data', (chunk: Buffer) => {
      for (const frame of frames.read(chunk)) {
        if (frame.command === 'block') passed += 1
        const isHeld = frame.command === 'addr' || (frame.command === 'block' && passed > blocks)
        if (!isHeld) client.write(encodeFrame(frame, fast))
      }
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

test("after a week's pause, a node joins, relays a payment and mines it", async () => {
  const alice = await startBackdated(20, 7 * 86_400)
  expect(noticeOf(alice, 'slow-blocks')).toBeUndefined()
  const dave = await joinNetwork(alice, { name: 'dave', hashesPerSecond: 10 })
  await stateAt(alice, (await alice.pay(dave.address, coin)).id).toBe('confirmed')
  expect(alice.minerOf(alice.node.tip)).toEqual({ name: 'dave', address: dave.address })
})

test('nodes say whose clock is off, and a node that refused new blocks catches up', async () => {
  const [alice] = await startNetwork({ names: ['alice', 'bob'] })
  let offset = 0
  const dave = await joinNetwork(alice, { name: 'dave', clock: () => systemSeconds() + offset })
  offset = -3_600
  mineBlocks(alice, 2)
  await eventually(() => noticeOf(dave, 'clock') ?? '').toMatch(
    /^This computer's clock is 60 min behind/,
  )
  await eventually(() => noticeOf(alice, 'clock') ?? '').toMatch(
    /^The clock of dave at \S+ is 60 min behind/,
  )
  await eventually(() => dave.lines.join()).toContain('60 min')
  expect(dave.node.tip.height).toBe(alice.node.tip.height - 2)
  offset = 0
  await agreed(alice, dave)
  await eventually(() => noticeOf(dave, 'clock')).toBeUndefined()
})

test('neither an undone reward nor the payment that spent it counts', async () => {
  const alice = await startBackdated(1)
  const dave = await joinNetwork(alice)
  dave.setOnline(false)
  mineBlocks(dave, 6)
  const { id } = await dave.pay(someone, coin)
  mineBlocks(dave, 1)
  mineBlocks(alice, 8)
  dave.setOnline(true)
  await agreed(alice, dave)
  expect(dave.status().balance).toMatchObject({
    confirmed: 0,
    spendable: 0,
    immature: 0,
    incoming: 0,
  })
  const undone = [{ id, undoneBlock: { height: 8 }, reason: expect.stringContaining('reward') }]
  expect(dave.status().undonePayments).toMatchObject(undone)
  await dave.stop()
  expect((await startNode({ directory: dave.directory })).status().undonePayments).toMatchObject(
    undone,
  )
})

test.each([
  ['made without any peer', 0],
  ['mined only on the losing side', 1],
])('a payment that was %s reaches the others', async (_how, blocks) => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  bob.setOnline(false)
  const { id } = await bob.pay(someone, coin)
  mineBlocks(bob, blocks)
  mineBlocks(alice, 2)
  bob.setOnline(true)
  await stateAt(alice, id).toBe('pending')
  mineBlocks(alice, 1)
  await stateAt(bob, id).toBe('confirmed')
})

test('if a double spend is undone in its turn, one of the two payments is pending again', async () => {
  const [alice, bob, carol] = await startNetwork()
  for (const node of [bob, carol]) node.setOnline(false)
  const first = await alice.pay(bob.address, coin)
  const second = await new NetworkClient(bob.directory).pay(alice.directory, carol.address, coin)
  for (const [i, node] of [alice, bob, carol].entries()) mineBlocks(node, i + 1)
  bob.setOnline(true)
  await eventually(() => alice.payment(first.id)).toMatchObject({
    state: 'undone',
    conflict: second.id,
  })
  carol.setOnline(true)
  await agreed(alice, bob, carol)
  expect(
    alice
      .ownPayments()
      .map(({ state }) => state)
      .sort(),
  ).toEqual(['pending', 'undone'])
})

test('a joiner does not mine while its first peer stalls, drops that peer, and finishes with another', async () => {
  const alice = await startBackdated(200)
  const bob = await joinNetwork(alice)
  bob.setOnline(false)
  const join = [await stallingProxy(alice, 50), bob.peerAddress]
  const dave = await startNode({ join, hashesPerSecond: 10 })
  await eventually(() => dave.lines.join()).toContain(
    'it does not send the blocks that it has announced',
  )
  expect(dave.status()).toMatchObject({ download: { height: 50 }, staleBlocks: 0 })
  await expect(dave.pay(someone, coin)).rejects.toThrow('still downloading')
  bob.setOnline(true)
  await eventually(() => dave.lines.find((line) => line.startsWith('Mined'))).toBe(
    'Mined block 201.',
  )
})

test('two nodes that know only a third find each other, and remember that when it has gone', async () => {
  const alice = await startBackdated(1)
  const dave = await joinNetwork(alice, { name: 'dave' })
  const erin = await joinNetwork(alice, { name: 'erin' })
  await eventually(() => peersOf(dave)).toEqual(['alice', 'erin'])
  expect(await dave.rpc('getnodeaddresses', 0)).toContainEqual(
    expect.objectContaining({ port: erin.peerPort }),
  )
  for (const node of [alice, dave]) await node.stop()
  const again = await startNode({ directory: dave.directory, peerPort: 0 })
  await eventually(() => peersOf(again)).toEqual(['erin'])
  expect(again.address).toBe(dave.address)
})

test('when the miners have left, the node says why blocks are slow and when the retarget comes', async () => {
  const startMs = Date.now()
  const clock = () => Math.floor((startMs + 5 * (Date.now() - startMs)) / 1_000)
  const [alice] = await startNetwork({ names: ['alice'], clock })
  await eventually(() => noticeOf(alice, 'slow-blocks') ?? '').toMatch(
    /instead of 1 s.*miners leave.*height 36, in 30 blocks/,
  )
})

test('no joiner bridges a partition, and a node that restarts stays on its side', async () => {
  const [first, bob] = await startNetwork({ names: ['alice', 'bob'] })
  const dave = await joinNetwork(first, { name: 'dave' })
  await eventually(() => peersOf(dave)).toEqual(['alice', 'bob'])
  writeSide(first.directory, 'secret')
  await eventually(() => peersOf(dave)).toEqual(['bob'])
  await first.stop()
  const alice = await startNode({ directory: first.directory })
  mineBlocks(alice, 2)
  mineBlocks(bob, 1)
  const erin = await joinNetwork(alice, { name: 'erin' })
  await agreed(bob, dave, erin)
  expect([peersOf(alice), erin.node.tip.height]).toEqual([[], alice.node.tip.height - 1])
  writeSide(alice.directory, undefined)
  await agreed(alice, bob, dave, erin)
})

test('after a fast clock is corrected, the miner and a joiner say that the chain is ahead', async () => {
  let offset = 36_000
  const [alice] = await startNetwork({ names: ['alice'], clock: () => systemSeconds() + offset })
  mineBlocks(alice, 7)
  offset = 0
  for (const node of [alice, await startNode({ join: [alice.peerAddress] })])
    await eventually(() => noticeOf(node, 'clock') ?? '').toMatch(/blocks are dated [\d.]+ h ahead/)
})

test('a node that has the chain says why it refuses a branch that a fast clock has dated', async () => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  alice.node.clock.set(systemSeconds() + 36_000)
  mineBlocks(alice, 2)
  alice.node.clock.set(undefined)
  await eventually(() => noticeOf(bob, 'clock') ?? '').toContain('cannot follow')
})
