import { once } from 'node:events'
import { connect } from 'node:net'
import { DecodeError } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { runPythonClient, withoutPythonClients } from '../testing/python-client.ts'
import { eventually, someone, start } from '../testing/started.ts'
import { PubSocket } from './pub-socket.ts'
import {
  encodeCommand,
  encodeGreeting,
  encodeMessage,
  encodeReady,
  FrameReader,
  socketTypeOf,
} from './zmtp.ts'

type Message = [topic: string, body: string, number: number]

const handshake = Buffer.concat([encodeGreeting(), encodeReady('SUB')])
const portOf = (address = '') => Number(new URL(address).port)

/** Subscribes to the prefixes of topics, and returns a list that grows with each message. */
type Subscribe = (address: string, ...prefixes: string[]) => Message[]

const subscribeWithLibzmq: Subscribe = (address, ...prefixes) => {
  const subscriber = runPythonClient('zmq_subscriber.py', address, ...prefixes)
  const messages: Message[] = []
  const readAll = async () => {
    for (;;) messages.push(await subscriber.read<Message>())
  }
  readAll().catch(() => {})
  return messages
}

const subscribeWithSocket: Subscribe = (address, ...prefixes) => {
  const socket = connect(portOf(address), '127.0.0.1').on('error', () => {})
  onTestFinished(() => void socket.destroy())
  const subscriptions = prefixes.map((prefix) => encodeCommand('SUBSCRIBE', Buffer.from(prefix)))
  socket.write(Buffer.concat([handshake, ...subscriptions]))
  const messages: Message[] = []
  const reader = new FrameReader()
  const parts: Buffer[] = []
  socket.on('data', (chunk: Buffer) => {
    for (const { kind, data } of reader.read(chunk)) if (kind === 'message') parts.push(data)
    while (parts.length >= 3) {
      const [topic, body, number] = parts.splice(0, 3) as [Buffer, Buffer, Buffer]
      messages.push([String(topic), body.toString('hex'), number.readUInt32LE()])
    }
  })
  return messages
}

async function expectMessagesInOrder(subscribe: Subscribe): Promise<void> {
  const regtest = await start()
  await regtest.mine(101)
  const messages = subscribe(`${regtest.zmqAddress}`, 'raw', 'sequence')
  // A subscriber misses whatever is published before its subscriptions have arrived.
  await eventually(
    async () => (await regtest.mine()) && messages.map(([topic]) => topic),
  ).toContain('sequence')
  const beforePayment = regtest.snapshot()
  const txid = await regtest.faucet(someone, 1_000)
  const [block] = await regtest.mine()
  const rawBlock = await regtest.rpc('getblock', block, 0)
  const rawTransaction = await regtest.rpc('getrawtransaction', txid)
  await regtest.revert(beforePayment)
  await eventually(() => messages.at(-1)?.[1]).toBe(`${block}44`)
  const coinbase = expect.stringContaining('0'.repeat(64))
  const first = messages.findIndex(([, body]) => body === rawTransaction)
  expect(messages.slice(first).map(([topic, body]) => [topic, body])).toEqual([
    ['rawtx', rawTransaction],
    ['sequence', `${txid}410100000000000000`],
    ['rawtx', coinbase],
    ['rawtx', rawTransaction],
    ['sequence', `${block}43`],
    ['rawblock', rawBlock],
    ['sequence', `${block}44`],
  ])
  const numbers = messages.filter(([topic]) => topic === 'rawtx').map(([, , number]) => number)
  expect(numbers).toEqual(numbers.map((_, i) => (numbers[0] as number) + i))
}

test('a subscriber gets blocks and transactions in order', async () => {
  await expectMessagesInOrder(subscribeWithSocket)
})

test.skipIf(withoutPythonClients !== '')(
  `libzmq gets blocks and transactions in order${withoutPythonClients}`,
  { tags: 'long' },
  async () => {
    await expectMessagesInOrder(subscribeWithLibzmq)
  },
)

test('the handshake and a message have the bytes that ZMTP 3.1 specifies', () => {
  const zeros = (count: number) => '\0'.repeat(count)
  expect(encodeGreeting().toString('latin1')).toBe(
    `\xff${zeros(7)}\x01\x7f\x03\x01NULL${zeros(48)}`,
  )
  expect(encodeReady('PUB').toString('latin1')).toBe(
    '\x04\x19\x05READY\x0bSocket-Type\0\0\0\x03PUB',
  )
  expect(encodeMessage([Buffer.from('a'), Buffer.alloc(256)]).toString('latin1')).toBe(
    `\x01\x01a\x02${zeros(6)}\x01\0${zeros(256)}`,
  )
})

test('notifiers with one address share a socket, and all listen on 127.0.0.1', async () => {
  const regtest = await start({
    zmq: [
      { topic: 'rawtx', address: 'tcp://0.0.0.0:0', highWaterMark: 5 },
      { topic: 'hashblock', address: 'tcp://0.0.0.0:0' },
    ],
  })
  const address = `tcp://127.0.0.1:${portOf(regtest.zmqAddress)}`
  expect(await regtest.rpc('getzmqnotifications')).toEqual([
    { type: 'pubhashblock', address, hwm: 1_000 },
    { type: 'pubrawtx', address, hwm: 5 },
  ])
  await expect(PubSocket.bind('udp://127.0.0.1:0', 0)).rejects.toThrow(
    'must be tcp://127.0.0.1:PORT',
  )
})

test.for([
  ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
  ['a socket of another type', Buffer.concat([encodeGreeting(), encodeReady('REQ')])],
  ['a huge frame', Buffer.concat([handshake, Buffer.alloc(9, 2)])],
  [
    'endless subscriptions',
    Buffer.concat([handshake, ...Array(1_001).fill(encodeMessage([Uint8Array.of(1)]))]),
  ],
] as const)('%s costs only its own connection', async ([, bytes]) => {
  const regtest = await start()
  const socket = connect(portOf(regtest.zmqAddress), '127.0.0.1')
    .on('error', () => {})
    .resume()
  socket.write(bytes)
  await new Promise((resolve) => socket.on('close', resolve))
  expect(await regtest.mine()).toHaveLength(1)
})

test('messages past the high-water mark of a slow subscriber are dropped', async () => {
  const publisher = await PubSocket.bind('tcp://127.0.0.1:0', 3)
  const socket = connect(portOf(publisher.address), '127.0.0.1')
  const chunks: Buffer[] = []
  socket.on('data', (chunk: Buffer) => chunks.push(chunk))
  const ping = async (context: string) => {
    socket.write(encodeCommand('PING', Buffer.from(`\0\0${context}`)))
    while (!Buffer.concat(chunks.slice(-2)).includes(`PONG${context}`)) await once(socket, 'data')
  }
  // As in ZMTP 3.0, which LND speaks.
  socket.write(Buffer.concat([handshake, encodeMessage([Buffer.from('\x01raw')])]))
  await ping('subscribed')
  const megabytes = new Uint8Array(8_000_000)
  for (let i = 0; i < 10; i += 1) publisher.publish('rawblock', () => [megabytes])
  await eventually(() => socket.bytesRead).toBeGreaterThan(3 * megabytes.length)
  await ping('drained')
  expect(socket.bytesRead).toBeLessThan(6 * megabytes.length)
  await publisher.close()
})

test('frames are read whatever the chunks, and corrupt ones are read or refused', () => {
  const stream = Buffer.concat([
    handshake,
    encodeMessage([Buffer.alloc(300, 1)]),
    encodeCommand('CANCEL', Buffer.from('x')),
  ])
  fc.assert(
    fc.property(fc.nat(stream.length), (cut) => {
      const reader = new FrameReader()
      const frames = [...reader.read(stream.subarray(0, cut)), ...reader.read(stream.subarray(cut))]
      expect(frames.map(({ data }) => data.length)).toEqual([19, 300, 1])
    }),
  )
  fc.assert(
    fc.property(fc.nat(handshake.length + 9), fc.nat(255), (index, byte) => {
      try {
        for (const { data } of new FrameReader().read(Buffer.from(stream.with(index, byte))))
          socketTypeOf(data)
        return true
      } catch (error) {
        return error instanceof DecodeError
      }
    }),
    { numRuns: 1_000 },
  )
})
