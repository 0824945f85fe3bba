import { connect } from 'node:net'
import { Block, nullIdentifier } from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { RegtestNode } from '../node/regtest-node.ts'
import { transactionHex } from '../rpc/transaction-view.ts'
import { spend, startSpendable } from '../testing/spendable-node.ts'
import { coin, eventually, someone, start } from '../testing/started.ts'
import { encodeFrame, FrameReader } from './frames.ts'
import { peerAddressOf } from './peer-manager.ts'
import { decodeMessage, encodeMessage, itemType, type WireMessage } from './wire-message.ts'

const miner = new RegtestNode({ seed: 'a peer', time: 1_767_225_600 })
miner.start()
const [block, otherBlock] = [miner.makeBlock({}), miner.makeBlock({})]
const nonce = new Uint8Array(8)
const genesis = { type: itemType.block, id: miner.tip.id }
const greeting: WireMessage[] = [
  {
    kind: 'version',
    protocol: 70_016,
    services: 9,
    timeSeconds: 1,
    nonce,
    agent: '/test/',
    height: 0,
    relay: true,
  },
  { kind: 'verack' },
]
const samples: WireMessage[] = [
  ...greeting,
  { kind: 'wtxidrelay' },
  { kind: 'ping', nonce },
  { kind: 'inv', items: [genesis] },
  { kind: 'getdata', items: [genesis] },
  { kind: 'getheaders', locator: [block.id], stop: nullIdentifier },
  { kind: 'headers', headers: [block.header] },
  { kind: 'getcfilters', filterType: 0, startHeight: 1, stop: block.id },
  { kind: 'getcfcheckpt', filterType: 0, startHeight: 0, stop: block.id },
  { kind: 'block', block },
  ...block.transactions.map((transaction) => ({ kind: 'tx', transaction }) as const),
]

const bytesOf = (messages: readonly WireMessage[]) =>
  Buffer.concat(messages.map(encodeMessage).map((frame) => encodeFrame(frame)))
const greeted = (bytes: Uint8Array) => Buffer.concat([bytesOf(greeting), bytes])
const pingWith = (index: number, byte: number) =>
  bytesOf([{ kind: 'ping', nonce }]).with(index, byte)
const request = (count: number): WireMessage => ({
  kind: 'getdata',
  items: Array(count).fill(genesis),
})

describe('frames', () => {
  test('are decoded regardless of chunk boundaries', () => {
    const stream = bytesOf(samples)
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 200 }), (size) => {
        const reader = new FrameReader()
        const chunks = Array.from({ length: Math.ceil(stream.length / size) }, (_, i) =>
          stream.subarray(i * size, (i + 1) * size),
        )
        expect(chunks.flatMap((chunk) => [...reader.read(chunk)]).map(decodeMessage)).toEqual(
          samples,
        )
      }),
    )
  })

  test('with a corrupt or truncated payload are either decoded or rejected', () => {
    fc.assert(
      fc.property(
        fc.constantFrom(...samples),
        fc.nat(),
        fc.nat(255),
        fc.nat(400),
        (message, index, byte, end) => {
          const { command, payload } = encodeMessage(message)
          payload[index % payload.length] = byte
          try {
            return decodeMessage({ command, payload: payload.subarray(0, end) })?.kind === command
          } catch (error) {
            return error instanceof DecodeError
          }
        },
      ),
      { numRuns: 1_000 },
    )
  })
})

test.for([
  ['a frame without the regtest magic', () => pingWith(0, 0xf9)],
  ['ping before version', () => pingWith(0, 0xfa)],
  ['command is not text', () => greeted(pingWith(12, 1))],
  ['a frame of 4278190088 bytes', () => greeted(pingWith(19, 255))],
  ['wrong checksum', () => greeted(pingWith(30, 1))],
  [
    'end too early',
    () => greeted(encodeFrame({ command: 'headers', payload: Uint8Array.of(1, 2) })),
  ],
  ['a list of 50001 items', () => greeted(bytesOf([request(50_001)]))],
  [
    'violated a consensus rule',
    () =>
      greeted(
        bytesOf([{ kind: 'block', block: new Block(block.header, otherBlock.transactions) }]),
      ),
  ],
  [
    'request for filters is invalid',
    () =>
      greeted(bytesOf([{ kind: 'getcfilters', filterType: 1, startHeight: 0, stop: genesis.id }])),
  ],
  ['does not read', () => greeted(Buffer.concat(Array(300).fill(bytesOf([request(1_000)]))))],
] as const)('only the offending peer is disconnected: %s', async ([reason, bytes]) => {
  const lines: string[] = []
  const regtest = await start({ seed: 1, log: (line) => lines.push(line) })
  const friend = await start({ seed: 2, connect: [regtest.peerAddress] })
  const socket = connect(regtest.peerPort, '127.0.0.1').on('error', () => {})
  socket.write(bytes())
  await eventually(() => lines.filter((line) => line.includes('gone'))).toEqual([
    expect.stringContaining(reason),
  ])
  socket.destroy()
  friend.node.submitBlock(block)
  await eventually(() => regtest.node.tip.id).toBe(block.id)
})

test('with noban, a peer that sends an invalid block stays, and its next block counts', async () => {
  const regtest = await start({ seed: 1, features: { disconnectInvalidPeers: false } })
  const socket = connect(regtest.peerPort, '127.0.0.1').on('error', () => {})
  const invalid = new Block(otherBlock.header, block.transactions)
  socket.write(
    greeted(
      bytesOf([
        { kind: 'block', block: invalid },
        { kind: 'block', block },
      ]),
    ),
  )
  await eventually(() => regtest.node.tip.id).toBe(block.id)
  expect(await regtest.rpc('getpeerinfo')).toMatchObject([{ bytesrecv_per_msg: { verack: 24 } }])
})

test('a block that cannot be decoded is ignored, and the next one counts', async () => {
  const regtest = await start({ seed: 1 })
  const socket = connect(regtest.peerPort, '127.0.0.1').on('error', () => {})
  const truncated = encodeFrame({ command: 'block', payload: nonce })
  socket.write(greeted(Buffer.concat([truncated, bytesOf([{ kind: 'block', block }])])))
  await eventually(() => regtest.node.tip.id).toBe(block.id)
})

test('a payment is relayed over two hops, even if its coins were just mined', async () => {
  const middle = await start()
  const options = { connect: [middle.peerAddress] }
  const [payer, payee] = [
    await start({ ...options, seed: 2 }),
    await start({ ...options, seed: 3 }),
  ]
  await eventually(() => middle.rpc('getconnectioncount')).toBe(2)
  await payer.faucet(someone, coin)
  await eventually(() => payee.balance(someone)).toBe(coin)
})

test('getpeerinfo shows what a peer has delivered', async () => {
  const [one, other] = [await start({ seed: 1 }), await start({ seed: 2 })]
  one.connect(other.peerAddress)
  await other.faucet(someone, coin)
  const now = one.node.clock.seconds
  await eventually(() => one.rpc('getpeerinfo')).toMatchObject([
    {
      synced_headers: 101,
      synced_blocks: 101,
      inflight: [],
      last_block: now,
      last_transaction: now,
      pingtime: expect.any(Number),
      bytessent_per_msg: { verack: 24 },
    },
  ])
  expect(await other.rpc('getpeerinfo')).toMatchObject([{ last_block: 0, last_transaction: 0 }])
})

test('sendmsgtopeer can deliver an orphan, and getorphantxs names its sender', async () => {
  const [one, other] = [await start({ seed: 1 }), await start({ seed: 2 })]
  one.connect(other.peerAddress)
  await eventually(() => one.rpc('getconnectioncount')).toBe(1)
  const { coin } = startSpendable()
  const orphan = spend([coin()], 1_000)
  await one.rpc('sendmsgtopeer', 0, 'tx', transactionHex(orphan))
  await eventually(() => other.rpc('getorphantxs', 2)).toMatchObject([
    { txid: orphan.id, vsize: 96, from: [0], hex: transactionHex(orphan) },
  ])
})

test('getblockfrompeer fetches a block that the node would not ask for', async () => {
  const [one, other] = [await start({ seed: 1 }), await start({ seed: 2 })]
  const [stale = ''] = await other.mine()
  await one.mine(2)
  one.connect(other.peerAddress)
  await eventually(() => other.height).toBe(2)
  await one.rpc('submitheader', await other.rpc('getblockheader', stale, false))
  await expect(one.rpc('getblockfrompeer', stale, 7)).rejects.toThrow('Peer does not exist')
  await one.rpc('getblockfrompeer', stale, 0)
  await eventually(() => one.node.machine.blockOf(stale)?.id).toBe(stale)
})

test('JSON-RPC connects, disconnects and reconnects nodes', async () => {
  const [one, other] = [await start({ seed: 1 }), await start({ seed: 2 })]
  await one.rpc('addnode', other.peerAddress, 'add')
  await expect(one.rpc('addnode', other.peerAddress, 'add')).rejects.toMatchObject({ code: -23 })
  await eventually(() => one.rpc('getpeerinfo')).toMatchObject([
    { addr: other.peerAddress, inbound: false },
  ])
  await one.rpc('setnetworkactive', false)
  await one.mine(2)
  await other.mine(3)
  await eventually(() => other.rpc('getconnectioncount')).toBe(0)
  expect(one.height).toBe(2)
  await one.rpc('setnetworkactive', true)
  await eventually(() => one.node.tip.id).toBe(other.node.tip.id)
  await one.rpc('disconnectnode', other.peerAddress)
  expect(await one.rpc('getconnectioncount')).toBe(0)
  expect(
    (await one.rpc<{ totalbytesrecv: number }>('getnettotals')).totalbytesrecv,
  ).toBeGreaterThan(3 * block.size)
})

test.for(['', '18444', 'a:0', 'a:65536', 'http://a:1', 'a b:1'])('%j is not an address', (text) => {
  expect(() => peerAddressOf(text)).toThrow('write HOST:PORT')
})
