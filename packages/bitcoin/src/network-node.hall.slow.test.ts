/** A private network with more students than one node has slots, and with peers that stall. */

import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import type { Block } from '@quorate/bitcoin-rules'
import { expect, onTestFinished, test, vi } from 'vitest'
import { decodeAddresses } from './discovery/address-message.ts'
import { KnownPeers } from './discovery/known-peers.ts'
import { maxInboundPeers } from './network/inbound-slots.ts'
import { decodeNodeInfo, type NodeInfo } from './network/node-info.ts'
import { createStoredNode } from './network/stored-node.ts'
import { maxHeaders } from './p2p/wire-message.ts'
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
import { type ScriptedPeer, scriptedPeer } from './testing/scripted-peer.ts'
import { eventually } from './testing/started.ts'

const inboundOf = (node: TestNode) => node.status().peers.filter(({ inbound }) => inbound)
const payloadsOf = ({ received }: ScriptedPeer, command: string) =>
  received.flatMap((one) => ('command' in one && one.command === command ? [one.payload] : []))

async function fill(node: TestNode, info: Partial<NodeInfo> = {}): Promise<void> {
  const free = maxInboundPeers - inboundOf(node).length
  await Promise.all(Array.from({ length: free }, () => scriptedPeer(node, info)))
  await eventually(() => inboundOf(node)).toHaveLength(maxInboundPeers)
}

test('a node joins through a node that has no free slot', async () => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  await fill(alice)
  const dave = await joinNetwork(alice, { name: 'dave' })
  mineBlocks(dave, 1)
  await agreed(alice, bob, dave)
  await eventually(() => dave.status().peers.map(({ name }) => name)).toContain('bob')
  expect(inboundOf(alice).map(({ name }) => name)).not.toContain('dave')
})

test('200 nodes that dial one address at once each get a slot or other addresses', async () => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  const free = maxInboundPeers - inboundOf(alice).length
  const students = await Promise.all(Array.from({ length: 200 }, () => scriptedPeer(alice)))
  const lacksSlot = (one: ScriptedPeer) =>
    payloadsOf(one, 'nodeinfo').some((payload) => decodeNodeInfo(payload).lacksSlot)
  const hearsOfBob = (one: ScriptedPeer) =>
    payloadsOf(one, 'addr')
      .flatMap(decodeAddresses)
      .some(({ port }) => port === bob.peerPort)
  await eventually(() => students.filter(lacksSlot).filter(hearsOfBob)).toHaveLength(200 - free)
  expect(inboundOf(alice)).toHaveLength(maxInboundPeers)
  await Promise.all(students.filter(lacksSlot).map(({ connection }) => connection.closed))
})

test('a node without peers takes the slot of one that has others', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  await fill(alice, { peerCount: 3 })
  await joinNetwork(alice, { name: 'dave' })
  expect(inboundOf(alice).map(({ name }) => name)).toContain('dave')
  expect(inboundOf(alice)).toHaveLength(maxInboundPeers)
})

test('a node whose other peers are cut off with it takes a slot once it misses blocks', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  const { id: tip, height } = alice.node.tip
  await fill(alice, { peerCount: 3 })
  const xena = { name: 'xena', peerCount: 1, tip, height }
  await (await scriptedPeer(alice, xena)).connection.closed
  mineBlocks(alice, 3)
  await scriptedPeer(alice, xena)
  await eventually(() => inboundOf(alice).map(({ name }) => name)).toContain('xena')
})

test('a node that finds no slot anywhere says so', async () => {
  const [alice] = await startNetwork({ names: ['alice'] })
  await fill(alice, { peerCount: 1 })
  // As if dave were behind a firewall: alice would otherwise dial him.
  const dialable = vi.spyOn(KnownPeers.prototype, 'dialable', 'get').mockReturnValue([])
  onTestFinished(() => dialable.mockRestore())
  const dave = await startNode({ join: [alice.peerAddress] })
  await eventually(() => dave.lines.join()).toMatch(/no peers .*it has no free slot/)
})

test('a joiner whose connection is closed at once is not told to check the port', async () => {
  const server = createServer((socket) => socket.destroy())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const join = [`127.0.0.1:${(server.address() as AddressInfo).port}`]
  await expect(startNode({ join })).rejects.toThrow('offline or has too many connections')
})

test('peers that stall in the headers are dropped, and the download goes on from another', async () => {
  const directory = newDirectory()
  await bootstrapBackdated({ directory, name: 'alice', height: maxHeaders + 100 })
  const alice = await startNode({ directory })
  const { tip } = alice.node
  const headers = Array.from({ length: maxHeaders }, (_, i) => tip.ancestor(i + 1).header)
  alice.setOnline(false)
  const copy = newDirectory()
  createStoredNode(copy, alice.node.chain.genesis)
  const dave = await startNode({ directory: copy })
  let requestsToSilent = 0
  // After the first answer, one is silent, one answers with nothing, and one repeats itself.
  for (const [name, later] of Object.entries({
    silent: undefined,
    empty: [],
    repeating: headers,
  })) {
    let answer: typeof later = headers
    await scriptedPeer(dave, { name, tip: tip.id, height: tip.height }, (message, connection) => {
      if (message.kind === 'getheaders') {
        if (answer) connection.send({ kind: 'headers', headers: answer })
        else requestsToSilent += 1
        answer = later
      } else if (message.kind === 'getdata')
        for (const { id } of message.items)
          connection.send({ kind: 'block', block: alice.node.machine.blockOf(id) as Block })
    })
  }
  await eventually(() =>
    dave.lines.filter((line) => /not send the headers/.test(line)),
  ).toHaveLength(3)
  expect(dave.status().download).toEqual({ height: maxHeaders, targetHeight: tip.height })
  // On a slow link, each further request would delay the blocks.
  expect(requestsToSilent).toBeLessThanOrEqual(2)
  alice.setOnline(true)
  await dave.rpc('addnode', alice.peerAddress, 'onetry')
  await agreed(alice, dave)
})
