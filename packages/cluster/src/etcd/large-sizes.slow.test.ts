import { once } from 'node:events'
import {
  deleteRequest,
  deleteResponse,
  putRequest,
  rangeRequest,
  rangeResponse,
} from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test, vi } from 'vitest'
import { connect } from '../client/connect.ts'
import { parseClientFlags } from '../config/client-flags.ts'
import { ConnectionLimit } from '../server/connection-limit.ts'
import { linkTo } from '../testing/library-clients.ts'
import { rawClient } from '../testing/single-node.ts'
import { methods, type WatchCreateRequest, watchRequest, watchResponse } from '../wire/etcd-api.ts'
import type { UnaryMethod } from '../wire/method.ts'
import { eventually } from './testing/eventually.ts'
import { framed } from './testing/grpc-client.ts'
import { base64, follow, http, post } from './testing/http-client.ts'
import { startService } from './testing/service-cluster.ts'

const all = { key: 'k', rangeEnd: 'l' }
const create = (request: Partial<WatchCreateRequest>) =>
  watchRequest.encode({ createRequest: request as WatchCreateRequest })

/** A node whose store has these keys. They are written directly, which is much faster than through the log. */
async function startFilled(keys: number, valueBytes: number, flags: readonly string[] = []) {
  const node = await startService({ flags })
  const { store } = node.service()
  await eventually(() => expect(store.isUpgraded).toBe(true))
  for (let key = 0; key < keys; key += 1) store.write(`k${1e6 + key}`, 'x'.repeat(valueBytes))
  await http('PUT', `${node.url}/kv/other`, 'value')
  const library = connect({ endpoints: [node.url], timeoutMs: 60_000 })
  onTestFinished(() => library.close())
  return { ...node, library }
}

test.for([[], ['--node-http2']])(
  'concurrent pages of a list arrive intact over gRPC, with the flags %j',
  async (flags) => {
    const client = (await startFilled(200, 4_000, flags)).grpc()
    const page = async (limit: number) => {
      const response = await client.call(methods.range, rangeRequest.encode({ ...all, limit }))
      const { kvs, count } = rangeResponse.decode(response)
      expect(count).toBe(200)
      expect(kvs.map(({ key }) => key)).toEqual(
        Array.from({ length: limit }, (_, key) => `k${1e6 + key}`),
      )
      expect(kvs.every(({ value }) => value === 'x'.repeat(4_000))).toBe(true)
    }
    await Promise.all([200, 2, 67, 150].map(page))
  },
)

test('a response of more than 32 MiB arrives over gRPC, the library, JSON and REST', async () => {
  const { grpc, library, url } = await startFilled(340, 100_000)
  const stream = grpc().request(methods.range)
  let bytes = 0
  stream.on('data', (chunk: Buffer) => {
    bytes += chunk.length
  })
  await once(stream.end(framed(rangeRequest.encode(all))), 'end')
  expect(bytes).toBeGreaterThan(34_000_000)
  expect((await library.list('k')).entries).toHaveLength(340)
  const { responses } = await post(url, 'kv/txn', {
    success: [{ request_range: { key: base64('k'), range_end: base64('l') } }],
  })
  expect(responses[0].response_range).toMatchObject({ count: '340', kvs: { length: 340 } })
  expect((await http('GET', `${url}/kv/k?prefix`)).json).toMatchObject({
    count: 340,
    entries: { length: 340 },
  })
})

test('more than 100,000 keys are sorted, deleted in one revision, and watched', async () => {
  const count = 100_001
  const { grpc, url } = await startFilled(count, 1)
  const client = grpc()
  const last = await client.call(
    methods.range,
    rangeRequest.encode({ ...all, sortOrder: 2, limit: 1 }),
  )
  expect(rangeResponse.decode(last)).toMatchObject({
    count,
    more: true,
    kvs: [{ key: 'k1100000' }],
  })
  let events = 0
  client
    .open(methods.watch, (response) => {
      events += watchResponse.decode(response).events.length
    })
    .send(create({ ...all, startRevision: 3, fragment: true }))
  const text = await follow(`${url}/kv/k109?prefix&watch&from=3`)
  const deleted = deleteResponse.decode(
    await client.call(methods.delete, deleteRequest.encode(all)),
  )
  expect(deleted).toMatchObject({ deleted: count, header: { revision: 3 } })
  await eventually(() => expect(events).toBe(count))
  await eventually(() => expect(text()).toMatch(/id: 3\ndata: {"key":"k1099999".*\n\n$/))
})

test('a request beyond a configured limit is refused with the name of its flag, and changes nothing', async () => {
  const flags = [
    '--max-response-bytes=50000',
    '--max-keys-per-write=400',
    '--max-request-bytes=3000000',
  ]
  const { grpc, service } = await startFilled(500, 100, flags)
  const client = grpc()
  await expect(client.call(methods.range, rangeRequest.encode(all))).rejects.toThrow(
    '--max-response-bytes',
  )
  await expect(client.call(methods.delete, deleteRequest.encode(all))).rejects.toThrow(
    '--max-keys-per-write',
  )
  expect(service().store.revision).toBe(2)
  await client.call(methods.delete, deleteRequest.encode({ key: 'k', rangeEnd: 'k1000400' }))
  const put = (bytes: number) =>
    client.call(methods.put, putRequest.encode({ key: 'a', value: 'x'.repeat(bytes) }))
  await put(2_900_000)
  await expect(put(3_000_000)).rejects.toThrow('request is too large')
})

test('a lease takes no more keys than one write may delete', async () => {
  const { library } = await startFilled(0, 0, ['--max-keys-per-write=2'])
  const lease = await library.lease(60)
  for (const key of 'aba') await library.put(key, '', { lease })
  await expect(library.put('c', '', { lease })).rejects.toThrow('a lease holds at most 2 keys')
})

test.each([
  ['max-connections', '0'],
  ['max-request-bytes', '99999999'],
  ['watch-progress-notify-interval', '5'],
  ['allowed-hosts', 'proxy:80'],
])('--%s %s is refused', (flag, value) => {
  expect(() => parseClientFlags({ [flag]: value })).toThrow(`--${flag}`)
})

test.each([[[]], [['--node-http2']]])(
  'unread watches do not delay a put on their connection, with flags %j',
  async (flags) => {
    const { grpc, service } = await startFilled(20, 100_000, flags)
    const client = grpc()
    for (let watch = 0; watch < 10; watch += 1) {
      const { stream, send } = client.open(methods.watch, () => {})
      stream.pause()
      send(create({ ...all, startRevision: 1 }))
    }
    await eventually(() => expect(service().metrics()).toContain('watcher_total 10\n'))
    for (let put = 0; put < 20; put += 1)
      await client.call(methods.put, putRequest.encode({ key: 'a' }))
    expect(service().store.revision).toBe(22)
  },
)

test('beyond the limit of connections, clients are told why, and probes and metrics still answer', async () => {
  const { url, port, grpc, warnings } = await startService({ flags: ['--max-connections=2'] })
  const held = [await linkTo(port), await linkTo(port)]
  for (const link of held) await link.call(methods.range, rangeRequest.encode(all), 90_000)
  for (const path of ['livez', 'readyz', 'health', 'metrics'])
    expect((await http('GET', `${url}/${path}`)).status).toBe(200)
  expect(await http('GET', `${url}/kv/a`)).toMatchObject({
    status: 503,
    text: expect.stringContaining('--max-connections'),
  })
  const client = grpc()
  await expect(client.call(methods.range, rangeRequest.encode(all))).rejects.toThrow(
    'too many connections',
  )
  await client.call('/grpc.health.v1.Health/Check', new Uint8Array())
  const library = connect({ endpoints: [url], timeoutMs: 1_000 })
  onTestFinished(() => library.close())
  await expect(library.get('a')).rejects.toThrow('too many connections')
  expect(warnings[0]).toContain('--max-connections')
  held[0]?.close('to make room')
  await eventually(async () => expect((await http('GET', `${url}/kv/a`)).status).toBe(404))
})

test('a low limit of file descriptors lowers the limit of connections, which is logged once', async () => {
  const { port } = await startService()
  const warnings: string[] = []
  const limit = new ConnectionLimit({ warn: (message) => warnings.push(message) }, 8)
  for (let count = 0; count < 8; count += 1) {
    const { socket } = rawClient(port)
    await once(socket, 'connect')
    limit.add(socket)
  }
  expect(warnings).toEqual([expect.stringMatching(/at most 6.*8 file descriptors/)])
})

test('idle watches of the library share their progress requests, and resume after a compaction', async () => {
  const { url, service, stop, start } = await startService()
  const library = connect({ endpoints: [url], timeoutMs: 60_000 })
  onTestFinished(() => library.close())
  const watches = await Promise.all(Array.from({ length: 20 }, () => library.watch('quiet')))
  const changes = Promise.all(watches.map((watch) => watch.next()))
  await eventually(() => expect(service().metrics()).toContain('watcher_total 20\n'))
  for (let put = 0; put < 3; put += 1) await library.put('busy', 'value')
  await library.compact(4)
  const progress = vi.spyOn(service().methods.get(methods.watchProgress) as UnaryMethod, 'answer')
  // The second request is sent only after the response to the first has arrived.
  await eventually(() => expect(progress.mock.calls.length).toBeGreaterThan(1))
  expect(progress.mock.calls.length).toBeLessThan(watches.length)
  await stop(0)
  await start(0)
  await library.put('quiet', 'now')
  expect((await changes).map(({ value }) => value?.revision)).toEqual(watches.map(() => 5))
})
