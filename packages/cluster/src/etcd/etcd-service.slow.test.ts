import { bytesOf, EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { readBackup } from '../storage/backup-file.ts'
import { snapshotResponse } from '../wire/etcd-api.ts'
import { eventually } from './testing/eventually.ts'
import { base64, follow, http, post } from './testing/http-client.ts'
import { testRollingRestart } from './testing/rolling-restart-test.ts'
import { startService } from './testing/service-cluster.ts'

testRollingRestart('raft')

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
