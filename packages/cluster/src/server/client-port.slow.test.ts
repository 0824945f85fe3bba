import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { freePorts } from '@quorate/operating-system/free-ports'
import { encode } from '@quorate/protocol-api'
import { KeyValueStore } from '@quorate/state-machines'
import { putRequest, rangeRequest } from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test } from 'vitest'
import { ProcessHost } from '../host/process-host.ts'
import { writeFrame } from '../network/frame-writer.ts'
import { Disk, DiskFile } from '../storage/disk.ts'
import { clientOf, linkTo, pollOptions } from '../testing/library-clients.ts'
import { until } from '../testing/raw-peer.ts'
import { script } from '../testing/script.protocol.ts'
import { rawClient, startSingleNode } from '../testing/single-node.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { methods } from '../wire/etcd-api.ts'
import { ClientFrame } from '../wire/frames.ts'
import { ClientPort } from './client-port.ts'
import { unary } from './status-only.ts'

async function startLeader() {
  const started = await startSingleNode(1)
  const port = started.options.clientPort
  const client = clientOf([port])
  await client.put('ready', 'yes')
  return { ...started, port, client }
}

const callFrame = (id: number, method: string, body: Uint8Array) =>
  encode(ClientFrame, { kind: 'call', id, method, name: undefined, needsLeader: false, body })

test('thousands of calls that arrive at once on one connection are all answered', async () => {
  const { port, client } = await startLeader()
  const link = await linkTo(port)
  const keys = Array.from({ length: 5_000 }, (_, i) => `key${i}`)
  await Promise.all(
    keys.map((key) => link.call(methods.put, putRequest.encode({ key }), pollOptions.timeout)),
  )
  expect((await client.list('key')).entries.map(({ key }) => key)).toEqual(keys.sort())
})

test.skipIf(process.platform !== 'linux')(
  'a client that disappears without closing is detected within a minute (needs Linux)',
  async () => {
    const { port } = await startLeader()
    const { socket } = rawClient(port)
    await once(socket, 'connect')
    await until(() => keepAliveSeconds(port, socket.localPort as number) !== undefined)
    expect(keepAliveSeconds(port, socket.localPort as number)).toBeLessThanOrEqual(5)
  },
)

/** The time until the next TCP keep-alive probe on this connection; undefined if keep-alive is off. */
function keepAliveSeconds(local: number, remote: number): number | undefined {
  const hex = (port: number) => port.toString(16).toUpperCase().padStart(4, '0')
  const row = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .find(([, from, to]) => from?.endsWith(`:${hex(local)}`) && to?.endsWith(`:${hex(remote)}`))
  // The sixth field holds the timer type (2 is keep-alive) and the time left in hundredths of a second.
  const [kind, left = ''] = row?.[5]?.split(':') ?? []
  return kind === '02' ? Number.parseInt(left, 16) / 100 : undefined
}

test.for(['put ready no\n', 'get / HTTP/1.1\r\n\r\n', 'GET ready\n', 'x'])(
  'a connection that begins with %j is closed without a response',
  async (bytes) => {
    const { port, client } = await startLeader()
    const { socket, answers } = rawClient(port)
    socket.write(bytes)
    await until(() => socket.closed)
    expect(answers()).toBe('')
    expect(await client.get('ready')).toBe('yes')
  },
)

test('endless and random bytes do not affect other clients', async () => {
  const { port, client, failures } = await startLeader()
  const endless = rawClient(port)
  endless.socket.write(Buffer.alloc(8 << 20, 'x'))
  await until(() => endless.socket.closed)
  for (let i = 0; i < 50; i += 1) {
    const noise = rawClient(port)
    noise.socket.end(randomBytes(1 + i * 100))
    await until(() => noise.socket.closed)
  }
  expect(await client.get('ready')).toBe('yes')
  expect(failures).toEqual([])
})

test('the server stops reading from a client that does not read its responses', async () => {
  const { port, client } = await startLeader()
  await client.put('large', 'x'.repeat(1 << 20))
  const { socket } = rawClient(port)
  socket.pause()
  const request = rangeRequest.encode({ key: 'large' })
  for (let id = 1; id <= 4_000; id += 1) writeFrame(socket, callFrame(id, methods.range, request))
  // Meanwhile the node serves other clients, and does not buffer gigabytes for this one.
  for (let i = 0; i < 20; i += 1) expect(await client.get('ready')).toBe('yes')
  expect(process.memoryUsage().arrayBuffers).toBeLessThan(500 << 20)
})

/** A disk whose syncs can be held up. */
class StalledDisk extends Disk {
  stalled: Promise<void> = Promise.resolve()

  override async open(path: string, how: 'existing' | 'create'): Promise<DiskFile> {
    return new StalledFile((await super.open(path, how)).handle, this)
  }
}

class StalledFile extends DiskFile {
  readonly #disk: StalledDisk

  constructor(handle: DiskFile['handle'], disk: StalledDisk) {
    super(handle)
    this.#disk = disk
  }

  override async sync(): Promise<void> {
    await this.#disk.stalled
    await super.sync()
  }
}

/** A node that records each call of the method `record`, and answers without waiting for its disk. */
async function startRecordingNode(disk: Disk) {
  const [port = 0] = await freePorts(1)
  const host = await ProcessHost.start({
    protocol: script,
    self: 0,
    nodes: 1,
    parameters: {},
    directory: temporaryDirectory(),
    network: { send: () => {}, pause: () => clients.pause(), resume: () => clients.resume() },
    application: new KeyValueStore(),
    failed: (error) => expect.unreachable(error.message),
    disk,
  })
  let sequence = 0
  const record = unary(async (body) => {
    sequence += 1
    host.propose(script.requests.write?.(body), { client: 1, sequence }, () => {})
    return new Uint8Array()
  })
  const clients = new ClientPort({
    protocol: script,
    bind: '127.0.0.1',
    port,
    methods: new Map([['record', record]]),
  })
  await clients.start()
  onTestFinished(async () => {
    await clients.stop()
    await host.stop()
  })
  return { host, port }
}

test('a stalled disk applies backpressure to clients, and no request is lost', async () => {
  const disk = new StalledDisk()
  const { host, port } = await startRecordingNode(disk)
  let goOn = () => {}
  disk.stalled = new Promise((resolve) => {
    goOn = resolve
  })
  const { socket } = rawClient(port)
  const body = new Uint8Array(1 << 20)
  for (let id = 1; id <= 60; id += 1) writeFrame(socket, callFrame(id, 'record', body))
  await until(() => host.positions.recorded >= 16)
  await new Promise((resolve) => setTimeout(resolve, 200))
  expect(host.positions.recorded).toBeLessThan(20)
  goOn()
  await until(() => host.positions.durable === 60)
})

test('a request is applied even if the client does not wait for the response', async () => {
  const { port, client } = await startLeader()
  const { socket } = rawClient(port)
  writeFrame(socket, callFrame(1, methods.put, putRequest.encode({ key: 'left', value: 'behind' })))
  socket.end()
  await expect.poll(() => client.get('left'), pollOptions).toBe('behind')
})
