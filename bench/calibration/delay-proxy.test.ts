import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DelayProxy } from './delay-proxy.ts'
import { Uplink } from './uplink.ts'

const host = '127.0.0.1'
const bitsPerSecond = 80_000_000

async function echoPort(): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    socket.on('error', () => {}).pipe(socket),
  )
  onTestFinished(() => void server.close())
  await once(server.listen(0, host), 'listening')
  return (server.address() as AddressInfo).port
}

/** Its target's bytes pass through `uplink`. */
async function proxyTo(targetPort: number, uplink = new Uplink(bitsPerSecond), delayMs = 5) {
  const latenessMs: number[] = []
  const proxy = await DelayProxy.start({
    targetPort,
    toTarget: { delayMs, uplink: () => new Uplink(bitsPerSecond) },
    fromTarget: { delayMs, uplink: () => uplink },
    delivered: (lateMs) => latenessMs.push(lateMs),
  })
  onTestFinished(() => proxy.close())
  return { port: proxy.port, latenessMs }
}

const echoed = (port: number, bytes: Buffer) => buffer(connect({ host, port }).end(bytes))

test('an uplink sends bytes in order at its bandwidth, and saves up no idle time', () => {
  const uplink = new Uplink(8_000_000)
  expect(uplink.transmit(2_000, 100)).toBe(102)
  expect(uplink.transmit(3_000, 101)).toBe(105)
  expect(uplink.busyMs(103)).toBe(3)
  expect(uplink.transmit(1_000, 200)).toBe(201)
  expect(uplink.busyMs(300)).toBe(6)
})

test('the proxy delivers all bytes in order and none before it is due, and then the end', async () => {
  const { port, latenessMs } = await proxyTo(await echoPort())
  const bytes = randomBytes(200_000)
  expect((await echoed(port, bytes)).equals(bytes)).toBe(true)
  expect(latenessMs.length).toBeGreaterThan(2 * (bytes.length / 1_448))
  expect(latenessMs.filter((lateMs) => lateMs < 0)).toEqual([])
})

test('the connections of two proxies share one uplink', async () => {
  const [uplink, target] = [new Uplink(bitsPerSecond), await echoPort()]
  const proxies = [await proxyTo(target, uplink), await proxyTo(target, uplink)]
  await Promise.all(proxies.map(({ port }) => echoed(port, randomBytes(50_000))))
  expect(uplink.busyMs(Number.POSITIVE_INFINITY)).toBeCloseTo(10)
})

test.each([
  ['a delay of a day', bitsPerSecond, 86_400_000],
  ['an uplink that needs a day for one byte', 8 / 86_400, 0],
])('%s holds back a reply', async (_, replyBitsPerSecond, delayMs) => {
  const uplink = new Uplink(replyBitsPerSecond)
  const server = createServer((socket) => socket.on('error', () => {}).write('x'))
  onTestFinished(() => void server.close())
  await once(server.listen(0, host), 'listening')
  const slow = await proxyTo((server.address() as AddressInfo).port, uplink, delayMs)
  const socket = connect({ host, port: slow.port }).on('error', () => {})
  onTestFinished(() => void socket.destroy())
  await vi.waitUntil(() => uplink.busyMs(Number.POSITIVE_INFINITY) > 0, { timeout: 60_000 })
  // Bytes that start later on a fast path overtake it.
  await echoed((await proxyTo(await echoPort())).port, randomBytes(1))
  expect(socket.bytesRead).toBe(0)
})

test("the proxy closes a caller's connection if the target does not listen", async () => {
  const [unused] = await freePorts(1)
  const { port } = await proxyTo(unused as number)
  expect(await echoed(port, randomBytes(10))).toHaveLength(0)
})
