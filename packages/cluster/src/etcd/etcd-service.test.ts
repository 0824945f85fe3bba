import { bytesOf, EtcdStore, putRequest } from '@quorate/core/machines/etcd'
import { describe, expect, test } from 'vitest'
import { readBackup } from '../storage/backup-file.ts'
import { snapshotResponse } from '../wire/etcd-api.ts'
import { eventually } from './testing/eventually.ts'
import { base64, follow, http, post } from './testing/http-client.ts'
import { protocols, startService } from './testing/service-cluster.ts'

const isLong = Boolean(process.env.QUORATE_LONG_TESTS)

describe.each(isLong ? protocols : protocols.slice(0, 1))('on %s', (protocol) => {
  test('a rolling restart fails no write, and applies none twice', async () => {
    const cluster = await startService({ protocol, nodes: 3 })
    let written = 0
    let isOver = false
    // Each writer switches to the next node when it is directed to, and never retries a request.
    const write = async (first: number) => {
      for (let node = first; !isOver; node += 1) {
        const client = cluster.grpc(node)
        const { session } = client
        await new Promise((resolve) => session.on('remoteSettings', resolve).on('close', resolve))
        while (!(isOver || session.closed || session.destroyed)) {
          await client.call('/etcdserverpb.KV/Put', putRequest.encode({ key: 'a' })).then(
            () => {
              written += 1
            },
            // The client's own HTTP/2 refuses a request that it has not sent yet when GOAWAY comes.
            (error: Error) => expect(error.message).toBe('never sent'),
          )
        }
      }
    }
    const restart = async () => {
      const leader = await cluster.leader()
      for (const node of [0, 1, 2].map((step) => (leader + step) % 3)) {
        const before = written
        await eventually(() => expect(written).toBeGreaterThan(before + 20))
        await cluster.stop(node)
        await cluster.start(node)
        await eventually(async () =>
          expect((await http('GET', `${cluster.urlOf(node)}/readyz`)).status).toBe(200),
        )
      }
      isOver = true
    }
    await Promise.all([restart(), ...[0, 1, 2, 3, 4, 5].map(write)])
    expect((await post(cluster.url, 'kv/range', { key: base64('a') })).kvs[0].version).toBe(
      String(written),
    )
  })

  test.runIf(isLong)(
    'a partitioned leader serves only stale reads, and a lease expires under its successor',
    async () => {
      const { urlOf, leader, links } = await startService({ protocol, nodes: 3 })
      const old = await leader()
      const [alone, other] = [urlOf(old), urlOf(old + 1)]
      await post(alone, 'lease/grant', { ID: 1, TTL: 8 })
      await http('PUT', `${alone}/kv/a?lease=1`, 'old')
      const events = await follow(`${alone}/kv/a?watch`)
      links(old, 'cut')
      const refused = Promise.all([
        http('GET', `${alone}/kv/a`),
        http('POST', `${alone}/v3/lease/keepalive`, '{"ID":1}'),
        http('GET', `${alone}/health`),
      ])
      expect((await http('PUT', `${other}/kv/a?lease=1`, 'new')).json).toEqual({ revision: 3 })
      expect((await post(other, 'lease/keepalive', { ID: 1 })).result.TTL).toBe('8')
      expect((await refused).map(({ status }) => status)).toEqual([503, 503, 503])
      expect((await http('GET', `${alone}/kv/a?stale`)).text).toBe('old')
      await eventually(() => expect(events()).toContain('no leader'))
      links(old, 'heal')
      await eventually(async () => expect((await http('GET', `${alone}/kv/a`)).status).toBe(404))
    },
  )
})

test('candidates lead in order; one that cancels or loses its lease never leads', async () => {
  const { url, grpc, service } = await startService()
  const name = base64('chief')
  const waiting = (count: number) =>
    eventually(() => expect(service().store.history.live.count('')).toBe(count))
  const campaign = async (lease: number) => {
    await post(url, 'lease/grant', { ID: lease, TTL: 600 })
    return await post(url, 'election/campaign', { name, lease, value: base64(`value ${lease}`) })
  }
  const { leader } = await campaign(1)
  const observed = await follow(`${url}/v3/election/observe`, { name })
  const second = campaign(2)
  await waiting(2)
  const path = '/v3lockpb.Lock/Lock'
  const request = service().methods.get(path)?.request.encode({ name: 'chief' }) as Uint8Array
  await expect(grpc().call(path, request, { 'grpc-timeout': '50m' })).rejects.toMatchObject({
    code: 4,
  })
  // Its key was put and deleted.
  await eventually(() => expect(service().store.revision).toBe(5))
  const third = campaign(3)
  await waiting(3)
  await post(url, 'lease/revoke', { ID: 2 })
  expect((await second).error).toBe('mutex: session is expired')
  const resigned = await post(url, 'election/resign', { leader })
  expect((await third).header.revision).toBe(resigned.header.revision)
  await eventually(() => expect(observed().match(/(?<="lease":")\d/g)).toEqual(['1', '3']))
})

test('a snapshot is streamed as a backup file that restores the store', async () => {
  const { url, grpc, service } = await startService()
  for (const key of 'abc') await http('PUT', `${url}/kv/${key}`, key.repeat(300_000))
  // Raising the cluster version would change the store after the snapshot.
  await eventually(() => expect(service().store.isUpgraded).toBe(true))
  let blobs = ''
  const { send, ended } = grpc().open('/etcdserverpb.Maintenance/Snapshot', (response) => {
    blobs += snapshotResponse.decode(response).blob
  })
  send(new Uint8Array())
  expect(await ended).toBeUndefined()
  const store = new EtcdStore()
  store.restore(Buffer.concat(readBackup([bytesOf(blobs)]).snapshot))
  expect(Buffer.compare(store.snapshot(), service().store.snapshot())).toBe(0)
})
