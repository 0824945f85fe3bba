import type { Block } from '@quorate/bitcoin-rules/block'
import type { NodeId } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { bestOf } from './peer-state.ts'
import { commitmentPeriod, secondPassOf } from './presync.ts'
import { maxHeaders } from './synchronisation.ts'
import { forgeBranch } from './testing/forged-blocks.ts'
import { type Envelope, ScriptedNetwork } from './testing/scripted-network.ts'

const headersAhead = 2_000
const regtest = 1

/** Nodes that share a few blocks, and then hear nothing from each other. */
function partitioned(nodes: number, chain = regtest): ScriptedNetwork {
  const parameters = { chain, headersAhead }
  const network = new ScriptedNetwork({ nodes, arenas: 'shared', verifyFold: false, parameters })
  network.mineChain(0, 10)
  network.pass = () => undefined
  return network
}

/** Node 0 has `own` blocks after the fork, and node 1 has `other`. */
function forked(own: number, other: number, nodes = 2): ScriptedNetwork {
  const network = partitioned(nodes)
  network.mineChain(0, own)
  network.mineChain(1, other)
  return network
}

function announce(network: ScriptedNetwork, from: NodeId, to = 0): void {
  network.hand({ from, to, message: network.node(from).tip.announcement })
  network.deliverAll()
}

/** Heals the partition, and counts what node 0 receives. `filter` sees each message first. */
function heal(network: ScriptedNetwork, filter = (one: Envelope): Envelope | undefined => one) {
  const seen = { headers: 0, blocks: 0, maxPending: 0 }
  network.pass = (sent) => {
    const envelope = filter(sent)
    seen.maxPending = Math.max(seen.maxPending, network.node(0).headers.size)
    if (envelope?.to !== 0) return envelope
    if (envelope.message.kind === 'headers') seen.headers += envelope.message.headers.length
    if (envelope.message.kind === 'block') seen.blocks += 1
    return envelope
  }
  return seen
}

function forge(network: ScriptedNetwork, height: number, count: number, salt: number): Block[] {
  const blocks = Array.from({ length: count }, () => ({ salt }))
  return forgeBranch(network, network.node(0).tip.ancestor(height), blocks)
}

test.for([
  [1_999, 2_000],
  [2_000, 2_001],
  [3_989, 3_990],
  [3_990, 3_991],
  [2_500, 9_000],
  [8_500, 8_501],
] as const)('a node with %i blocks after a fork follows a branch of %i', ([own, other]) => {
  const network = forked(own, other)
  const seen = heal(network)
  announce(network, 1)
  expect(network.tips()).toEqual([network.node(1).tip.id])
  expect(network.node(0).tip.height).toBe(other + 10)
  expect(seen.blocks).toBe(other)
  expect(seen.headers).toBeLessThan(2 * other + maxHeaders)
  expect(seen.maxPending).toBeLessThanOrEqual(headersAhead + maxHeaders)
  expect([network.node(0).headers.size, network.node(0).presyncs.size]).toEqual([0, 0])
})

test('a shorter branch wins if it has more work', () => {
  const network = partitioned(2, 0)
  const forkTime = network.now
  network.mineChain(0, 5_000)
  const end = network.now
  network.now = forkTime
  // Fast blocks at the end raise the difficulty.
  network.mineChain(1, 4_200)
  while (!network.node(1).isBetter(network.node(1).tip, network.node(0).tip)) {
    network.now += 1_000_000
    network.mine(1)
  }
  network.deliverAll()
  network.now = end
  heal(network)
  announce(network, 0, 1)
  announce(network, 1)
  expect(network.tips()).toHaveLength(1)
  expect(network.node(0).tip.height).toBeLessThan(4_500)
})

test('a branch with less work is summed once, and is followed when it has grown', () => {
  const network = forked(5_000, 4_990)
  const seen = heal(network)
  announce(network, 1)
  expect([network.node(0).headers.size, seen.blocks]).toEqual([0, 0])
  network.mineChain(1, 10)
  announce(network, 1)
  expect(seen.headers).toBeLessThan(5_100)
  expect(seen.blocks).toBe(0)
  network.mineChain(1, 1)
  expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
})

test.for([100, 3_000, 4_990])('the tip overtakes the branch after %i blocks, for a while', (at) => {
  const network = forked(5_000, 5_001)
  let hasRaced = false
  const seen = heal(network, (envelope) => {
    if (seen.blocks === at && !hasRaced) {
      hasRaced = true
      for (const miner of [0, 0, 1, 1, 1]) network.mine(miner)
    }
    return envelope
  })
  announce(network, 1)
  network.advance(2_000_000_000)
  expect(network.tips()).toHaveLength(1)
  expect(network.node(0).tip.height).toBe(5_014)
})

test('a node that restarts in the middle keeps the blocks that it has', () => {
  const network = forked(6_000, 6_001)
  const first = heal(network, (envelope) => (first.blocks < 2_500 ? envelope : undefined))
  announce(network, 1)
  network.crash(0)
  network.start(0)
  const second = heal(network)
  network.deliverAll()
  expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
  expect(second.blocks).toBe(6_001 - 2_500)
})

test('a branch is followed although every seventh answer is lost, and others come twice', () => {
  const network = forked(7_000, 7_001)
  let answers = 0
  heal(network, (envelope) => {
    if (envelope.to !== 0 || envelope.message.kind !== 'headers') return envelope
    answers += 1
    if (answers % 5 === 0) network.hand(envelope)
    return answers % 7 === 0 ? undefined : envelope
  })
  announce(network, 1)
  network.advance(4_000_000_000)
  expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
})

test('a second pass whose answer is lost goes on at the next block', () => {
  const network = forked(2_500, 2_400)
  heal(network)
  announce(network, 1)
  heal(network, (envelope) => (secondPassOf(network.node(0), 1) ? undefined : envelope))
  network.mineChain(1, 101)
  network.advance(10_000_000)
  heal(network)
  network.mineChain(1, 1)
  expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
})

test('a peer that had the active chain is followed to a deep branch', () => {
  const network = forked(4_500, 4_501)
  network.hand({ from: 1, to: 0, message: network.node(0).tip.announcement })
  heal(network)
  announce(network, 1)
  expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
})

test('the best of several deep branches wins', () => {
  const network = forked(4_500, 4_600, 4)
  network.mineChain(2, 6_500)
  network.mineChain(3, 4_400)
  heal(network, (envelope) => (envelope.from === 0 || envelope.to === 0 ? envelope : undefined))
  for (const from of [3, 1, 2])
    network.hand({ from, to: 0, message: network.node(from).tip.announcement })
  network.deliverAll()
  expect(network.node(0).tip.height).toBe(6_510)
})

test.for([10, 2_010])(
  'a cheap branch from height %i in the second pass gets no request',
  (height) => {
    const network = forked(5_000, 5_001)
    const parent = network.node(1).tip.ancestor(height)
    const cheap = forgeBranch(
      network,
      parent,
      Array.from({ length: maxHeaders }, () => ({ salt: 1 })),
    )
    const ids = new Set(cheap.map(({ id }) => id))
    let swaps = 0
    heal(network, (envelope) => {
      const { message } = envelope
      if (message.kind === 'getData') expect(message.blocks.some((id) => ids.has(id))).toBe(false)
      const isThere = message.kind === 'headers' && message.headers[0]?.previous === parent.id
      if (!isThere || !secondPassOf(network.node(0), 1) || swaps > 0) return envelope
      swaps += 1
      return {
        ...envelope,
        message: { kind: 'headers', headers: cheap.map(({ header }) => header) },
      }
    })
    announce(network, 1)
    expect(swaps).toBe(1)
    expect(network.node(0).sideBlocks.size).toBeLessThanOrEqual(height)
    expect(network.node(0).tip.height).toBe(5_010)
    // A correct peer may have had a reorg, so its next announcement counts.
    announce(network, 1)
    expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
  },
)

test('a header that claims another difficulty adds nothing to the sum', () => {
  const network = forked(2_500, 2_100)
  heal(network)
  announce(network, 1)
  const [{ header }] = forgeBranch(network, network.node(1).tip, [{ bits: 0x1d00ffff }]) as [Block]
  network.hand({ from: 1, to: 0, message: { kind: 'headers', headers: [header] } })
  expect(network.node(0).misbehaving).toEqual([1])
  expect(network.node(0).presyncs.size).toBe(0)
})

test('branches with less work take bounded memory, from any number of peers', () => {
  const network = forked(4_500, 0, 9)
  const node = network.node(0)
  for (const from of node.host.peers) {
    const headers = forge(network, 10, 4_000, from).map(({ header }) => header)
    for (const start of [0, maxHeaders]) {
      const message = {
        kind: 'headers',
        headers: headers.slice(start, start + maxHeaders),
      } as const
      network.hand({ from, to: 0, message })
      expect(node.headers.size).toBeLessThan(headersAhead)
    }
    expect(node.presyncs.get(from)?.commitments).toHaveLength(1 + 4_000 / commitmentPeriod)
  }
  for (const block of forge(network, 10, 3_000, 99))
    network.hand({ from: 1, to: 0, message: { kind: 'block', block, padding: 0 } })
  expect(node.headers.size).toBeLessThanOrEqual(headersAhead)
  expect(node.sideBlocks.size).toBe(0)
})

test('a peer that withholds the blocks of many headers does not stop another branch', () => {
  const network = forked(0, 4_500, 3)
  network.now += 100_000_000_000
  const headers = forge(network, 10, 6_000, 1).map(({ header }) => header)
  for (let start = 0; start < headers.length; start += maxHeaders) {
    const message = { kind: 'headers', headers: headers.slice(start, start + maxHeaders) } as const
    network.hand({ from: 2, to: 0, message })
  }
  heal(network, (envelope) => (envelope.from === 2 || envelope.to === 2 ? undefined : envelope))
  announce(network, 1)
  expect(network.node(0).tip.id).toBe(network.node(1).tip.id)
})

test('a second pass ends if its peer has a deep reorg, and the new branch is followed', () => {
  const network = partitioned(3)
  const isBetween = (one: NodeId, other: NodeId) => (envelope: Envelope) =>
    [envelope.from, envelope.to].every((id) => id === one || id === other) ? envelope : undefined
  heal(network, isBetween(1, 2))
  network.mineChain(1, 3_000)
  network.pass = () => undefined
  network.mineChain(0, 9_000)
  network.mineChain(1, 6_001)
  network.mineChain(2, 6_005)
  const node = network.node(0)
  const isLate = () => secondPassOf(node, 1) !== undefined && bestOf(node, 1).height >= 8_000
  heal(network, (envelope) => (isLate() ? undefined : isBetween(0, 1)(envelope)))
  announce(network, 1)
  heal(network, isBetween(1, 2))
  announce(network, 2, 1)
  heal(network, isBetween(0, 1))
  for (let blocks = 0; blocks < 3; blocks += 1) {
    network.advance(600_000_000)
    network.mineChain(1, 1)
  }
  expect([node.tip.id, node.tip.height]).toEqual([network.node(1).tip.id, 9_018])
})
