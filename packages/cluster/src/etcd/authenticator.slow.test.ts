import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test } from 'vitest'
import { connect } from '../client/connect.ts'
import { parseClientFlags } from '../config/client-flags.ts'
import { peerAddressOf } from '../members/peer-addresses.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { grpcHealthPrefix } from './methods/health.ts'
import { eventually } from './testing/eventually.ts'
import { base64, follow, http, post } from './testing/http-client.ts'
import { startService } from './testing/service-cluster.ts'

const basic = (credentials: string) => `Basic ${Buffer.from(credentials).toString('base64')}`
const root = basic('root:pass: wörd')

function fileWith(text: string): string {
  const path = join(temporaryDirectory(), 'password')
  writeFileSync(path, text)
  return path
}

/** The file is as an editor on Windows saves it. */
const startGuarded = (nodes = 1) =>
  startService({ nodes, flags: ['--root-password-file', fileWith('\ufeffpass: wörd\r\n')] })

test('with a root password, no transport and no method serves an anonymous client, from the first request on', async () => {
  const { url, grpc, service } = await startGuarded()
  expect((await http('PUT', `${url}/kv/a`, 'b')).status).toBe(401)
  expect(
    (await http('GET', `${url}/kv/a?watch`, '', { authorization: basic('root:wrong') })).status,
  ).toBe(401)
  const library = connect({ endpoints: [url] })
  onTestFinished(() => library.close())
  await expect(library.put('a', 'b')).rejects.toThrow(/user/)
  const client = grpc()
  for (const [token, refusal] of [
    ['', 'user name is empty'],
    ['cm9vdA.guess', 'invalid auth token'],
  ]) {
    const open: string[] = []
    for (const path of service().methods.keys()) {
      if (path.startsWith(grpcHealthPrefix)) continue
      const outcome = await client.call(path, new Uint8Array(), { token }).then(() => '', String)
      if (!outcome.endsWith(`etcdserver: ${refusal}`)) open.push(path.replace(/.*\//, ''))
    }
    expect(open).toEqual(['OwnPeerUrl', 'Authenticate'])
  }
  expect((await post(url, 'auth/disable', {}, root)).error).toContain('stays enabled')
  expect((await http('PUT', `${url}/kv/a`, 'b', { authorization: root })).json).toEqual({
    revision: 2,
  })
})

test('probes and joining need no credentials, and the status needs no quorum', async () => {
  const { url, port, stop } = await startGuarded(2)
  const { token } = await post(url, 'auth/authenticate', { name: 'root', password: 'pass: wörd' })
  for (const probe of ['health', 'livez', 'readyz', 'metrics', 'version'])
    expect((await fetch(`${url}/${probe}`)).status).toBe(200)
  expect((await fetch(`${url}/status`)).status).toBe(401)
  const library = connect({ endpoints: [url] })
  onTestFinished(() => library.close())
  expect(await library.status()).toMatchObject([{ error: undefined }])
  await expect(library.members()).rejects.toThrow('needs a user')
  const peer = await peerAddressOf({ host: '127.0.0.1', port }, undefined)
  await stop(1)
  expect((await post(url, 'maintenance/status', {}, token)).version).toBeDefined()
  const { members } = await post(url, 'cluster/member/list', {}, token)
  expect(members).toContainEqual(
    expect.objectContaining({ peerURLs: [`http://127.0.0.1:${peer.port}`] }),
  )
})

test('a permission for a range that can hold no key is refused', async () => {
  const { url } = await startService()
  await post(url, 'auth/role/add', { name: 'app' })
  const errorOf = async (key: string, end: string) => {
    const perm = { key: base64(key), range_end: base64(end) }
    return (await post(url, 'auth/role/grant', { name: 'app', perm })).message
  }
  for (const [key, end] of [
    ['', ''],
    ['b', 'a'],
    ['b', 'b'],
  ] as const)
    expect(await errorOf(key, end)).toBe('etcdserver: invalid auth management')
  for (const end of ['', 'c', '\0']) expect(await errorOf('b', end)).toBeUndefined()
})

test('a user has the same permissions on every node, until they are revoked', async () => {
  const { url, urlOf, service } = await startGuarded(3)
  const [own, secret] = [{ key: base64('own') }, { key: base64('secret') }]
  await post(url, 'auth/user/add', { name: 'app', password: 'first password' }, root)
  await post(url, 'auth/role/add', { name: 'app' }, root)
  await post(url, 'auth/role/grant', { name: 'app', perm: { ...own, permType: 'READWRITE' } }, root)
  await post(url, 'auth/user/grant', { user: 'app', role: 'app' }, root)
  await post(url, 'lease/grant', { ID: 1, TTL: 600 }, root)
  await post(url, 'kv/put', { ...secret, lease: 1 }, root)
  const { token } = await post(url, 'auth/authenticate', {
    name: 'app',
    password: 'first password',
  })
  const forbidden = {
    'kv/put': secret,
    'kv/range': { ...own, range_end: base64('\0'), serializable: true },
    'kv/txn': { success: [{ request_txn: { success: [{ request_put: secret }] } }] },
    'kv/compaction': { revision: 1 },
    'lease/revoke': { ID: 1 },
    'lease/keepalive': { ID: 1 },
    'lease/timetolive': { ID: 1, keys: true },
    'lease/leases': {},
    'lock/unlock': secret,
    'election/leader': { name: secret.key },
    'maintenance/snapshot': {},
    'maintenance/alarm': { action: 'ACTIVATE', alarm: 'NOSPACE' },
    'cluster/member/remove': { ID: 1 },
    'auth/user/grant': { user: 'app', role: 'root' },
  }
  for (const node of [1, 2, 0]) {
    expect((await post(urlOf(node), 'kv/put', own, token)).error).toBeUndefined()
    for (const [route, request] of Object.entries(forbidden)) {
      expect(JSON.stringify(await post(urlOf(node), route, request, token)), route).toContain(
        'permission denied',
      )
    }
  }

  const snapshot = service().store.snapshot()
  const restored = new EtcdStore()
  restored.restore(snapshot)
  expect(restored.accounts).toEqual(service().store.accounts)
  for (const hidden of ['first password', token.split('.')[1]])
    expect(Buffer.from(snapshot).includes(hidden)).toBe(false)

  const events = await follow(`${urlOf(1)}/kv/own?watch&from=6`, undefined, {
    authorization: token,
  })
  await post(url, 'auth/role/revoke', { role: 'app', ...own }, root)
  await post(url, 'kv/put', own, root)
  await eventually(() => expect(events()).toContain('permission denied'))
  expect(events()).not.toContain('event: put')
  await post(url, 'auth/user/changepw', { name: 'app', password: 'second' }, root)
  expect((await post(urlOf(2), 'kv/range', own, token)).code).toBe(16)
})

test('enabling authentication closes what is already open, even right after a restart', async () => {
  const { url, start, stop } = await startService()
  const library = connect({ endpoints: [url] })
  onTestFinished(() => library.close())
  await library.put('a', 'b')
  const events = await follow(`${url}/kv/a?watch`)
  await post(url, 'auth/user/add', { name: 'root', password: 'pass: wörd' })
  await post(url, 'auth/user/grant', { user: 'root', role: 'root' })
  await post(url, 'auth/enable')
  await http('PUT', `${url}/kv/a`, 'hidden', { authorization: root })
  await expect(library.get('a')).rejects.toThrow(/user/)
  await eventually(() => expect(events()).toContain('event: error'))
  expect(events()).not.toContain('hidden')
  await stop(0)
  await start(0)
  expect((await http('GET', `${url}/kv/a?stale`)).status).toBe(401)
})

test('a password file that would protect nothing is refused', () => {
  const parse = (protocol: string, path: string) => () =>
    parseClientFlags({ protocol, 'root-password-file': path })
  expect(parse('raft', fileWith('\n'))).toThrow('has no password')
  expect(parse('raft', join(temporaryDirectory(), 'none'))).toThrow('cannot be read (ENOENT)')
  expect(parse('pbft', fileWith('secret'))).toThrow('is for Raft and Multi-Paxos')
})
