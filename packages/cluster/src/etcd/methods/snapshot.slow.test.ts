import { rmSync } from 'node:fs'
import { bytesOf, EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test, vi } from 'vitest'
import { readIdentity } from '../../members/member-identity.ts'
import { readBackup } from '../../storage/backup-file.ts'
import { clientOf } from '../../testing/library-clients.ts'
import { snapshotResponse } from '../../wire/etcd-api.ts'
import { codes, type Method } from '../../wire/method.ts'
import { eventually } from '../testing/eventually.ts'
import { http, post } from '../testing/http-client.ts'
import { protocols, startService } from '../testing/service-cluster.ts'

function restored(chunks: readonly Uint8Array[]) {
  const { info, snapshot } = readBackup(chunks)
  const store = new EtcdStore()
  store.restore(Buffer.concat(snapshot))
  return { ...info, value: store.valueOf('k') }
}

async function all(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> {
  const list: Uint8Array[] = []
  for await (const chunk of chunks) list.push(chunk)
  return list
}

test.each(protocols)(
  'on %s, a node without a quorum is backed up, also after a restart',
  async (protocol) => {
    const cluster = await startService({ protocol, nodes: 3, flags: ['--cluster=prod'] })
    const client = clientOf([cluster.port])
    await client.put('k', 'v')
    const idsOf = (node: number) =>
      readIdentity(cluster.directoryOf(node))?.directories.map(({ id }) => id) ?? []
    await eventually(() => expect(idsOf(0)).toHaveLength(3))
    const directoryIds = idsOf(0)
    expect(restored(await all(client.backupFile()))).toEqual({
      cluster: 'prod',
      directoryIds,
      isLocal: false,
      value: 'v',
    })
    for (const id of [0, 1, 2]) await cluster.stop(id)
    await cluster.start(0)
    const alone = clientOf([cluster.port])
    expect(restored(await all(alone.backupFile()))).toEqual({
      cluster: 'prod',
      directoryIds,
      isLocal: true,
      lastTerm: expect.any(Number),
      committedRevision: expect.any(Number),
      value: 'v',
    })
  },
)

test('a member that has never had a leader refuses a backup', async () => {
  const cluster = await startService({ nodes: 3 })
  for (const id of [0, 1, 2]) await cluster.stop(id)
  rmSync(cluster.directoryOf(0), { recursive: true })
  await cluster.start(0)
  const [viaGateway] = await Promise.all([
    post(cluster.url, 'maintenance/snapshot'),
    expect(all(clientOf([cluster.port]).backupFile())).rejects.toThrow('never had a leader'),
  ])
  expect(viaGateway.error).toMatchObject({
    grpc_code: codes.failedPrecondition,
    message: expect.stringContaining('never had a leader'),
  })
})

test('without a quorum, the backup comes from the endpoint that has the acknowledged writes', async () => {
  const cluster = await startService({ nodes: 3 })
  const deposed = await cluster.leader()
  const [fresh, other] = [(deposed + 1) % 3, (deposed + 2) % 3] as const
  const portOf = (id: number) => Number(new URL(cluster.urlOf(id)).port)
  // The deposed leader has the higher revision, but only from writes that were never committed.
  await http('PUT', `${cluster.urlOf(deposed)}/kv/k`, 'old')
  cluster.links(deposed, 'cut')
  const lost = [1, 2, 3].map(() =>
    http('PUT', `${cluster.urlOf(deposed)}/kv/k`, 'uncommitted').catch(() => {}),
  )
  await clientOf([fresh, other].map(portOf)).put('k', 'acknowledged')
  await clientOf([portOf(fresh)]).get('k')
  await cluster.stop(other)
  await eventually(() => expect(cluster.node(fresh).host.status.leader).toBeUndefined())
  const client = clientOf([deposed, other, fresh].map(portOf))
  const onChoice = vi.fn()
  expect(restored(await all(client.backupFile(onChoice)))).toMatchObject({
    isLocal: true,
    committedRevision: 3,
    value: 'acknowledged',
  })
  const [used, skipped] = [fresh, other].map((id) => `127.0.0.1:${portOf(id)}`)
  expect(onChoice).toHaveBeenCalledExactlyOnceWith({
    endpoint: used,
    skipped: [{ endpoint: skipped, error: expect.any(String) }],
  })
  await Promise.all(lost)
})

test('without a quorum, only root gets a backup', async () => {
  const cluster = await startService({ nodes: 3 })
  const { url } = cluster
  const post = async (route: string, body: object) => {
    const response = await fetch(`${url}/v3/${route}`, {
      method: 'POST',
      body: JSON.stringify(body),
    })
    expect(response.status).toBe(200)
  }
  await post('kv/put', { key: btoa('k'), value: btoa('v') })
  for (const name of ['root', 'ada']) await post('auth/user/add', { name, password: name })
  await post('auth/user/grant', { user: 'root', role: 'root' })
  await post('auth/enable', {})
  for (const id of [0, 1, 2]) await cluster.stop(id)
  // The restarted node has applied nothing, so its live store does not know that authentication is enabled.
  await cluster.start(0)
  await eventually(() => expect(cluster.service().store.accounts.isEnabled).toBe(false))
  const method = cluster.service().methods.get('/etcdserverpb.Maintenance/Snapshot') as Method & {
    kind: 'stream'
  }
  const backupAs = (login?: string) =>
    new Promise<Uint8Array[]>((resolve, reject) => {
      const chunks: Uint8Array[] = []
      const stream = {
        isFull: false,
        onDrain() {},
        send: (response: Uint8Array) =>
          void chunks.push(bytesOf(snapshotResponse.decode(response).blob)),
        end: (error?: Error) => (error ? reject(error) : resolve(chunks)),
      }
      const caller = {
        connection: { unreadBytes: 0, close() {} },
        token: login && `Basic ${btoa(login)}`,
      }
      method.open(stream, caller).message(new Uint8Array())
    })
  await Promise.all([
    expect(backupAs()).rejects.toThrow('user name is empty'),
    expect(backupAs('root:guess')).rejects.toThrow('authentication failed'),
    expect(backupAs('ada:ada')).rejects.toThrow('permission denied'),
    expect(backupAs('root:root').then(restored)).resolves.toMatchObject({ value: 'v' }),
  ])
})
