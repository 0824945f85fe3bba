import { putRequest, rangeRequest } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { startCluster } from '../testing/start-cluster.ts'
import { eventually } from './testing/eventually.ts'
import { framed, GrpcClient } from './testing/grpc-client.ts'
import { megabyte, put, range, watch, watchAll } from './testing/grpc-requests.ts'
import { http, post } from './testing/http-client.ts'
import { startService } from './testing/service-cluster.ts'

test('calls that never send a message cannot fill the memory with their headers', async () => {
  const client = (await startService()).grpc()
  const calls = Array.from({ length: 1_200 }, () =>
    client.open(
      put,
      () => {},
      Object.fromEntries([...'abcdefghij'].map((name) => [name, '~'.repeat(3_000)])),
    ),
  )
  expect((await calls.at(-1)?.ended)?.message).toContain('too many requests')
})

test('floods of large reads, writes and watches do not cause an election', async () => {
  // Long timeouts, for a busy machine. Without a break, these floods would take longer still.
  const cluster = await startCluster({
    protocol: 'raft',
    nodes: 3,
    parameters: { electionTimeoutMs: 4_000 },
  })
  const urls = cluster.clientAddresses.map(({ port }) => `http://127.0.0.1:${port}`)
  const write = async (key: string, value: string) =>
    (await http('PUT', `${urls[0]}/kv/${key}`, value)).status
  for (const key of 'abcd')
    await eventually(async () => expect(await write(key, megabyte)).toBe(200))
  const term = async () => (await post(urls[0] as string, 'maintenance/status')).raftTerm
  const before = await term()
  const clients = urls.map((url) => new GrpcClient(url))
  const large = framed(putRequest.encode({ key: 'a', value: megabyte, prevKv: true }))
  for (const client of clients) {
    for (let call = 0; call < 2_000; call += 1) {
      client.request(range).end(framed(rangeRequest.encode({ key: 'a', rangeEnd: 'e' })))
      if (call % 10 === 0) client.request(watch).write(framed(watchAll({ startRevision: 1 })))
      if (call % 100 === 0) client.request(put).end(large)
    }
  }
  for (let call = 0; call < 40; call += 1) {
    if (call === 20) for (const client of clients) client.close()
    await eventually(async () => expect(await write('modest', 'value')).toBe(200))
  }
  expect(await term()).toBe(before)
})

test('in a Byzantine cluster, gRPC and HTTP are disabled and report why', async () => {
  const url = `http://127.0.0.1:${(await startCluster({ protocol: 'pbft', nodes: 4 })).clientAddresses[0]?.port}`
  expect((await http('GET', `${url}/kv/a`)).json.error).toContain('Byzantine')
  await expect(new GrpcClient(url).call(range, rangeRequest.encode({ key: 'a' }))).rejects.toThrow(
    'Byzantine',
  )
})
