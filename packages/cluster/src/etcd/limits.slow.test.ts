import { setImmediate as nextTurn } from 'node:timers/promises'
import { scaled } from '@quorate/primitives/testing/scaled'
import { putRequest, rangeRequest } from '@quorate/state-machines/etcd'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromJson } from '../server/http/json-mapping.ts'
import { rawClient } from '../testing/single-node.ts'
import { type WatchResponse, watchRequest, watchResponse } from '../wire/etcd-api.ts'
import { callErrorOf, codes } from '../wire/method.ts'
import { FairScheduler } from './fair-scheduler.ts'
import { eventually } from './testing/eventually.ts'
import { framed } from './testing/grpc-client.ts'
import { megabyte, put, range, watch, watchAll } from './testing/grpc-requests.ts'
import { http } from './testing/http-client.ts'
import { startService } from './testing/service-cluster.ts'

test('responses are not built for a client that does not read, and others are served meanwhile', async () => {
  const { url, grpc, service } = await startService()
  await http('PUT', `${url}/kv/a`, megabyte)
  const greedy = grpc()
  const running = () => Number(/\nquorate_calls_running (\d+)/.exec(service().metrics())?.[1])
  for (let call = 0; call < 100; call += 1)
    greedy.request(range).end(framed(rangeRequest.encode({ key: 'a' })))
  await eventually(() => expect(running()).toBeGreaterThan(0))
  for (let call = 0; call < 20; call += 1) await http('PUT', `${url}/kv/b`, 'other')
  expect(running()).toBeGreaterThan(70)
  greedy.close()
  await eventually(() => expect(running()).toBe(0))
})

test('a watcher that pauses gets every event later, and progress only after them', async () => {
  const { url, grpc } = await startService()
  const told: WatchResponse[] = []
  const { stream, send } = grpc().open(watch, (response) =>
    told.push(watchResponse.decode(response)),
  )
  stream.pause()
  send(watchAll({ startRevision: 1, prevKv: true, fragment: true }))
  for (const key of 'abc') await http('PUT', `${url}/kv/${key}`, megabyte.slice(400_000))
  await http('DELETE', `${url}/kv/?prefix`)
  send(watchRequest.encode({ progressRequest: {} }))
  stream.resume()
  await eventually(() => expect(told.at(-1)?.watchId).toBe(-1))
  expect(told.flatMap(({ events }) => events.map(({ kv }) => kv?.modRevision))).toEqual([
    2, 3, 4, 5, 5, 5,
  ])
  expect(told.slice(-4, -1).map(({ fragment }) => fragment)).toEqual([true, true, false])
})

test('only the connection that sends too many requests is refused or closed', async () => {
  const scheduler = new FairScheduler()
  const closed: number[] = []
  const [modest, greedy] = [0, 1].map((id) => ({
    unreadBytes: 0,
    close: () => closed.push(id),
  })) as [Hog, Hog]
  type Hog = { unreadBytes: number; close(): number }
  scheduler.admit(greedy, 63 << 20)
  expect(() => scheduler.admit(greedy, 1 << 20)).toThrow('too many requests')
  scheduler.admit(modest, 1 << 20)
  await scheduler.run(greedy, 'reads', () => {
    greedy.unreadBytes = 300 << 20
  })
  await expect(scheduler.run(greedy, 'reads', () => 'served')).rejects.toThrow('timed out')
  expect(await scheduler.run(modest, 'reads', () => 'served')).toBe('served')
  expect(closed).toEqual([1])
})

test('a message that is too long, compressed or truncated fails only its own call', async () => {
  const client = (await startService()).grpc()
  for (const [bytes, code] of [
    [[0, 255, 0, 0, 0], 8],
    [[1, 0, 0, 0, 0], 12],
    [[0, 0, 0, 0, 9, 1], 13],
  ] as const) {
    const { stream, ended } = client.open(put, () => {})
    stream.end(Buffer.from(bytes))
    expect((await ended)?.code).toBe(code)
  }
  await expect(
    client.call(put, putRequest.encode({ key: 'a', value: megabyte + megabyte })),
  ).rejects.toThrow('request is too large')
  await expect(client.call('/no/such', new Uint8Array())).rejects.toMatchObject({ code: 12 })
})

test('the first bytes of a connection may come one by one', async () => {
  const { port } = await startService()
  const sendSlowly = async (request: string) => {
    const client = rawClient(port)
    for (const character of request) {
      await new Promise((resolve) => client.socket.setNoDelay().write(character, resolve))
      await nextTurn()
    }
    return client
  }
  const probe = await sendSlowly('GET /livez HTTP/1.0\r\n\r\n')
  await eventually(() => expect(probe.answers()).toContain('HTTP/1.1 200'))
  // Only its fifth byte shows that this is not HTTP.
  const other = await sendSlowly('PUT a b\n')
  await eventually(() => expect(other.socket.closed).toBe(true))
  expect(other.answers()).toBe('')
})

test('every method either accepts arbitrary bytes and JSON or reports an invalid argument', async () => {
  const { service } = await startService()
  const fields = fc.array(
    fc.oneof(fc.nat(3), fc.constantFrom(8, 10, 16, 18, 26, 34, 42), fc.nat(255)),
  )
  const isHandled = (read: () => unknown) => {
    try {
      return read() !== undefined
    } catch (error) {
      return callErrorOf(error).code === codes.invalidArgument
    }
  }
  for (const { request } of service().methods.values()) {
    const json = fc.dictionary(
      fc.constantFrom('other', ...Object.keys(request.fields)),
      fc.jsonValue({ maxDepth: 1 }),
      { maxKeys: 2 },
    )
    fc.assert(
      fc.property(
        fields,
        json,
        (bytes, content) =>
          isHandled(() => request.decode(Uint8Array.from(bytes))) &&
          isHandled(() => request.decode(fromJson(request, JSON.stringify(content)))),
      ),
      { numRuns: scaled(30) },
    )
  }
})
