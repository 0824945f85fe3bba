import { putRequest, rangeRequest, rangeResponse } from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test } from 'vitest'
import { connect } from '../client/connect.ts'
import {
  methods,
  type WatchCreateRequest,
  type WatchResponse,
  watchRequest,
  watchResponse,
} from '../wire/etcd-api.ts'
import { eventually } from './testing/eventually.ts'
import type { GrpcClient } from './testing/grpc-client.ts'
import { base64, http, post } from './testing/http-client.ts'
import { startService } from './testing/service-cluster.ts'

function openWatches(client: GrpcClient, metadata = {}) {
  const responses: WatchResponse[] = []
  const { send, ended } = client.open(
    methods.watch,
    (bytes) => responses.push(watchResponse.decode(bytes)),
    metadata,
  )
  const create = async (request: Partial<WatchCreateRequest>) => {
    const created = () => responses.filter((response) => response.created)
    const before = created().length
    send(watchRequest.encode({ createRequest: request as WatchCreateRequest }))
    await eventually(() => expect(created()).toHaveLength(before + 1))
    return created().at(-1)
  }
  return {
    responses,
    ended,
    create,
    askProgress: () => send(watchRequest.encode({ progressRequest: {} })),
  }
}

test('a node reports the version and the status fields of etcd 3.6', async () => {
  const { url } = await startService({ flags: ['--quota-bytes=1000000'] })
  expect((await http('GET', `${url}/version`)).json).toMatchObject({
    etcdcluster: '3.6.0',
    storage: '3.6.0',
  })
  expect(await post(url, 'maintenance/status')).toMatchObject({
    version: expect.stringMatching(/^3\.6\./),
    storageVersion: '3.6.0',
    dbSizeQuota: '1000000',
    downgradeInfo: {},
  })
  expect((await post(url, 'maintenance/hashkv')).hash_revision).toBe('1')
  expect(
    (await post(url, 'maintenance/downgrade', { action: 'ENABLE', version: '3.5' })).code,
  ).toBe(9)
  expect((await post(url, 'kv/range', { key: base64('a'), sort_order: 3 })).message).toContain(
    'invalid sort option',
  )
})

test('progress is not reported before the start of a watch, and a negative start is canceled', async () => {
  const { url, grpc } = await startService()
  const { responses, create, askProgress } = openWatches(grpc())
  await create({ key: 'a', startRevision: 4 })
  askProgress()
  expect(await create({ key: 'a', startRevision: -1 })).toMatchObject({
    canceled: true,
    cancelReason: expect.stringContaining('compacted'),
  })
  for (let put = 0; put < 3; put += 1) await http('PUT', `${url}/kv/b`, 'value')
  expect(responses).toHaveLength(2)
  askProgress()
  await eventually(() =>
    expect(responses[2]).toMatchObject({ watchId: -1, header: { revision: 4 } }),
  )
})

test('a stream that requires a leader accepts messages during an election, but a new one is refused', async () => {
  const { grpc, leader, links, node } = await startService({ nodes: 3 })
  const follower = ((await leader()) + 1) % 3
  await eventually(() => expect(node(follower).host.status.leader).toBeDefined())
  const client = grpc(follower)
  const watches = openWatches(client, { hasleader: 'true' })
  await watches.create({ key: 'a' })
  links(follower, 'cut')
  await eventually(() => expect(node(follower).host.status.leader).toBeUndefined())
  expect(await watches.create({ key: 'b' })).toMatchObject({ canceled: false })
  expect((await openWatches(client, { hasleader: 'true' }).ended)?.message).toContain('no leader')
})

test('a watch goes on after the same password is set again, and fails loudly after another', async () => {
  const { url, grpc } = await startService()
  await post(url, 'auth/user/add', { name: 'root', password: 'first' })
  await post(url, 'auth/user/grant', { user: 'root', role: 'root' })
  await post(url, 'auth/enable')
  const basic = (password: string) => `Basic ${base64(`root:${password}`)}`
  const library = connect({ endpoints: [url], user: 'root', password: 'first' })
  onTestFinished(() => library.close())
  const changes = await library.watch('a')
  const first = changes.next()
  const watches = openWatches(grpc(), { authorization: basic('first') })
  await watches.create({ key: 'a' })
  await post(url, 'auth/user/changepw', { name: 'root', password: 'first' }, basic('first'))
  await post(url, 'kv/put', { key: base64('a') }, basic('first'))
  expect((await first).value?.revision).toBe(2)
  await eventually(() => expect(watches.responses[1]?.events).toHaveLength(1))
  await post(url, 'auth/user/changepw', { name: 'root', password: 'second' }, basic('first'))
  await post(url, 'kv/put', { key: base64('a') }, basic('second'))
  // After this code, etcd's clients log in again and resume.
  expect((await watches.ended)?.code).toBe(14)
  expect(watches.responses).toHaveLength(2)
  await expect(changes.next()).rejects.toThrow(/password/)
})

test("gRPC's health service knows the whole server, and no single service", async () => {
  const client = (await startService()).grpc()
  const serving = [8, 1]
  expect([...(await client.call('/grpc.health.v1.Health/Check', new Uint8Array()))]).toEqual(
    serving,
  )
  await expect(
    client.call('/grpc.health.v1.Health/Check', Uint8Array.of(10, 1, 97)),
  ).rejects.toMatchObject({ code: 5 })
  const statuses: number[][] = []
  client
    .open('/grpc.health.v1.Health/Watch', (bytes) => statuses.push([...bytes]))
    .send(new Uint8Array())
  await eventually(() => expect(statuses).toEqual([serving]))
})

test("the probes have etcd's checks and options", async () => {
  const { url } = await startService()
  const get = async (path: string) => {
    const { status, text } = await http('GET', `${url}/${path}`)
    return `${status} ${text}`
  }
  expect(await get('livez?verbose')).toBe('200 [+]serializable_read ok\nok\n')
  expect(await get('readyz/linearizable_read')).toBe('200 ok\n')
  expect(await get('livez/linearizable_read')).toMatch(/^404/)
  await post(url, 'maintenance/alarm', { action: 'ACTIVATE', memberID: 1, alarm: 'CORRUPT' })
  expect(await get('readyz?verbose')).toMatch(/^503 \[-\]data_corruption failed/)
  expect(await get('readyz?exclude=data_corruption')).toMatch(/^200/)
  expect(await get('health?serializable=true')).toMatch(/^503.*ALARM CORRUPT/)
  expect(await get('health?serializable=true&exclude=CORRUPT')).toMatch(/^200/)
})

test('only an allowed host name passes the guard against DNS rebinding', async () => {
  const { url } = await startService({ flags: ['--allowed-hosts=store.test'] })
  const statusWith = async (headers: Record<string, string>) =>
    (await http('GET', `${url}/version`, '', headers)).status
  expect(await statusWith({ host: 'Store.test:80' })).toBe(200)
  expect(await statusWith({ host: 'other.test' })).toBe(403)
  expect(await statusWith({ host: 'store.test', origin: 'http://store.test' })).toBe(403)
})

test('a serializable read on a follower finds a revision that the leader has just acknowledged', async () => {
  const { grpc, leader } = await startService({ nodes: 3 })
  const id = await leader()
  const [writer, reader] = [grpc(id), grpc(id + 1)]
  await reader.call(methods.range, rangeRequest.encode({ key: 'a' }))
  for (let revision = 2; revision < 12; revision += 1) {
    await writer.call(methods.put, putRequest.encode({ key: 'a' }))
    const response = await reader.call(
      methods.range,
      rangeRequest.encode({ key: 'a', revision, serializable: true }),
    )
    expect(rangeResponse.decode(response).kvs[0]?.modRevision).toBe(revision)
  }
})
