import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { connect } from '@quorate/cluster'
import { installedEtcdVersion, startEtcd } from '@quorate/cluster/etcd/testing/etcd-server'
import { base64, follow, type Json, post } from '@quorate/cluster/etcd/testing/http-client'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import { longTimeoutFlags } from '../testing/etcd-members.ts'

const version = installedEtcdVersion()
const everyKey = { key: base64('\0'), range_end: base64('\0') }
const oneNode = ['--nodes', '1', '--id', '0']
const keepRevision = '--bump-revision=0'

function etcdctl(url: string, ...args: string[]) {
  return promisify(execFile)('etcdctl', [`--endpoints=${url}`, ...longTimeoutFlags, ...args])
}

async function realEtcd() {
  const etcd = await startEtcd(1)
  onTestFinished(etcd.stop)
  return etcd.urls[0] as string
}

/** Restores a file into a new node, and starts the node. */
async function restoredNode(file: string, ...flags: string[]) {
  const folder = temporaryFolder()
  const restored = await quorateIn(folder, 'restore', file, '--data=data', ...oneNode, ...flags)
  expect(restored).toMatchObject({ exitCode: 0 })
  const [peerPort, port] = await freePorts(2)
  const command = `node --protocol raft --id 0 --data data --nodes 127.0.0.1:${peerPort} --client-port ${port} --insecure`
  const node = start(command.split(' '), {}, folder)
  onTestFinished(async () => {
    node.process.kill('SIGKILL')
    await node.result
  })
  const url = `http://127.0.0.1:${port}`
  await vi.waitFor(async () => expect((await fetch(`${url}/health`)).ok).toBe(true), 60_000)
  return { url, ...restored }
}

async function saved(url: string, ...flags: string[]): Promise<string> {
  const file = join(temporaryFolder(), 'snapshot.db')
  await etcdctl(url, ...flags, 'snapshot', 'save', file)
  return file
}

/** Writes enough for branch and overflow pages, and returns the last revision. */
async function writeHistory(url: string): Promise<number> {
  await post(url, 'lease/grant', { ID: '7', TTL: 600 })
  await post(url, 'lease/grant', { ID: '9223372036854775807', TTL: 900 })
  const put = (step: number, key = `key/${(step * 7) % 23}\xff`) => ({
    key: base64(key),
    value: base64(`${step}\0`.repeat(step % 20 === 0 ? 5_000 : 40)),
    lease: step % 4 === 0 ? '7' : '0',
  })
  for (let step = 0; step < 80; step++) {
    const deletion = { key: put(step - 1).key, range_end: base64('key/3') }
    if (step % 9 === 8) await post(url, 'kv/deleterange', deletion)
    const success = [put(step), put(step, `other/${step % 5}`)].map((request_put) => ({
      request_put,
    }))
    await post(url, 'kv/txn', { success })
  }
  return Number((await post(url, 'kv/range', everyKey)).header.revision)
}

async function rangeAt(url: string, revision: number) {
  const { header, kvs, count, message } = await post(url, 'kv/range', { ...everyKey, revision })
  return { revision: header?.revision, kvs, count, message }
}

async function eventsBetween(url: string, first: number, last: number): Promise<Json[]> {
  const create_request = { ...everyKey, start_revision: first, prev_kv: true }
  const received = await follow(`${url}/v3/watch`, { create_request })
  return await vi.waitFor(() => {
    const lines = received().trim().split('\n')
    const events = lines.flatMap((line) => JSON.parse(line).result.events ?? [])
    expect(events.at(-1)?.kv.mod_revision).toBe(String(last))
    return events
  }, 30_000)
}

/**
 * A file of `etcdctl snapshot save` from etcd 3.6.18, after these commands and the grant of lease 7:
 *
 *     put app/a 1; put app/a 2; put app/a 3; put app/leased 4 --lease=7; put app/gone 5; del app/gone
 *     put large xxx... (10,000 bytes); compact 3 --physical
 *
 * It also has the users and roles of the test 'imported users log in with their passwords'.
 */
function storedSnapshot(edit = (bytes: Buffer) => bytes): string {
  const stored = new URL('../etcd/testing/etcd-3.6-snapshot.db.gz', import.meta.url)
  const file = join(temporaryFolder(), 'snapshot.db')
  writeFileSync(file, edit(gunzipSync(readFileSync(stored))))
  return file
}

function clientOf(url: string, user?: string, password?: string) {
  const client = connect({ endpoints: [new URL(url).host], user, password, timeoutMs: 60_000 })
  onTestFinished(() => client.close())
  return client
}

describe('a stored snapshot of etcd', () => {
  test('is restored with its history, its leases and its users', async () => {
    const { url, stdout, stderr } = await restoredNode(storedSnapshot(), keepRevision)
    expect(stdout).toContain('3 keys, revisions 3 to 8, 1 lease, 3 users and 1 role')
    expect(stdout).toContain('Authentication is enabled')
    expect(stdout).toContain("Not imported: the old cluster's 1 member and 0 alarms")
    expect(stderr).toBe('')

    const root = clientOf(url, 'root', 'secret')
    expect(await root.list('')).toMatchObject({
      revision: 8,
      entries: [
        { key: 'app/a', value: '3', createRevision: 2, modRevision: 4, version: 3 },
        { key: 'app/leased', value: '4', createRevision: 5, modRevision: 5, version: 1 },
        { key: 'large', value: 'x'.repeat(10_000) },
      ],
    })
    expect(await root.get('app/a', { revision: 3 })).toBe('2')
    expect(await root.get('app/gone', { revision: 6 })).toBe('5')
    await expect(root.get('app/a', { revision: 2 })).rejects.toThrow('compacted')
    expect(String((await root.entry('app/leased'))?.lease)).toBe('7')
    expect(await root.put('app/a', '4')).toMatchObject({ revision: 9 })

    const reader = clientOf(url, 'zoë', 'pässword')
    expect(await reader.get('app/a')).toBe('4')
    await expect(reader.put('app/a', '5')).rejects.toThrow('permission denied')
    await expect(reader.get('large')).rejects.toThrow('permission denied')
    await expect(clientOf(url, 'zoë', 'secret').get('app/a')).rejects.toThrow(
      'authentication failed',
    )
    await expect(clientOf(url, 'certified', 'x').get('app/a')).rejects.toThrow(
      /authentication failed|password/,
    )
    await expect(clientOf(url).get('app/a')).rejects.toThrow('needs a user and a password')
  })

  test('gets a revision from the clock by default', async () => {
    const { url } = await restoredNode(storedSnapshot())
    const root = clientOf(url, 'root', 'secret')
    expect(await root.get('app/a')).toBe('3')
    expect((await root.put('app/a', '4')).revision).toBeGreaterThan(1e13)
    await expect(root.get('app/a', { revision: 8 })).rejects.toThrow('compacted')
  })

  test('needs --skip-hash-check without its checksum, and can get a higher revision', async () => {
    const file = storedSnapshot((bytes) => bytes.subarray(0, -32))
    const folder = temporaryFolder()
    expect(await quorateIn(folder, 'restore', file)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/^.*--skip-hash-check\n$/),
    })
    expect(readdirSync(folder)).toEqual([])
    const flags = ['--skip-hash-check', '--bump-revision=1000', '--json']
    const { url, stdout, stderr } = await restoredNode(file, ...flags)
    expect(stderr).toContain('lacks the writes that were only in its log')
    expect(JSON.parse(stdout).imported).toMatchObject({ users: 3, roles: 1, authEnabled: true })
    const root = clientOf(url, 'root', 'secret')
    expect(await root.list('app/')).toMatchObject({ revision: 1_008, count: 2 })
    await expect(root.get('app/a', { revision: 8 })).rejects.toThrow('compacted')
  })

  test('can be backed up after its import, and --mark-compacted then drops its history', async () => {
    const backup = join(temporaryFolder(), 'backup')
    const folder = temporaryFolder()
    await quorateIn(folder, 'restore', storedSnapshot(), '--data=data', ...oneNode, keepRevision)
    await quorateIn(folder, 'backup', backup, '--from=data')
    const { url } = await restoredNode(backup, '--mark-compacted', keepRevision)
    const root = clientOf(url, 'root', 'secret')
    expect(await root.get('app/a', { revision: 8 })).toBe('3')
    await expect(root.get('app/a', { revision: 7 })).rejects.toThrow('compacted')
  })
})

describe.skipIf(version === undefined)(
  version ? `with etcd ${version}` : 'with etcd (needs etcd)',
  { tags: 'long' },
  () => {
    test('an imported snapshot has the same revisions, events and leases as etcd', async () => {
      const etcd = await realEtcd()
      const last = await writeHistory(etcd)
      await post(etcd, 'kv/compaction', { revision: 30, physical: true })
      const { url, stdout, stderr } = await restoredNode(await saved(etcd), keepRevision)
      const { count } = await rangeAt(etcd, 0)
      expect(stdout).toContain(`${count} keys, revisions 30 to ${last}, 2 leases, 0 users`)
      expect(stdout).toContain("Not imported: the old cluster's 1 member and 0 alarms")
      expect(stderr).toBe('')
      for (let revision = 29; revision <= last + 1; revision++)
        expect(await rangeAt(url, revision)).toEqual(await rangeAt(etcd, revision))
      expect(await eventsBetween(url, 31, last)).toEqual(await eventsBetween(etcd, 31, last))
      const leaseAt = async (server: string, ID: string) => {
        const { grantedTTL, keys } = await post(server, 'lease/timetolive', { ID, keys: true })
        return { grantedTTL, keys: keys?.sort() }
      }
      for (const id of ['7', '9223372036854775807'])
        expect(await leaseAt(url, id)).toEqual(await leaseAt(etcd, id))
      for (const server of [url, etcd]) await post(server, 'lease/revoke', { ID: '7' })
      expect(await rangeAt(url, 0)).toEqual(await rangeAt(etcd, 0))
    })

    test('imported users log in with their passwords, and keep their permissions', async () => {
      const etcd = await realEtcd()
      for (const command of [
        'put app/a 1',
        'user add root:secret',
        'user grant-role root root',
        'user add zoë:pässword',
        'user add certified --no-password',
        'role add reader',
        'role grant-permission reader read app/ --prefix',
        'user grant-role zoë reader',
        'auth enable',
      ])
        await etcdctl(etcd, ...command.split(' '))
      const { url, stdout } = await restoredNode(await saved(etcd, '--user=root:secret'), '--json')
      expect(JSON.parse(stdout).imported).toMatchObject({ users: 3, roles: 1, authEnabled: true })
      const as = (user: string, command: string) =>
        etcdctl(url, `--user=${user}`, ...command.split(' '))
      expect((await as('zoë:pässword', 'get app/a')).stdout).toBe('app/a\n1\n')
      await expect(as('zoë:pässword', 'put app/a 2')).rejects.toThrow('permission denied')
      await expect(as('zoë:secret', 'get app/a')).rejects.toThrow('authentication failed')
      await expect(as('certified:x', 'get app/a')).rejects.toThrow(/authentication failed|password/)
      await expect(etcdctl(url, 'get', 'app/a')).rejects.toThrow('user name is empty')
      expect((await as('root:secret', 'put app/a 2')).stdout).toBe('OK\n')
    })

    test('the revision survives a compaction that removed the latest change', async () => {
      const etcd = await realEtcd()
      for (const command of ['put a 1', 'del a', 'compact 3 --physical'])
        await etcdctl(etcd, ...command.split(' '))
      const { url } = await restoredNode(await saved(etcd), keepRevision)
      expect((await post(url, 'kv/put', { key: base64('b') })).header.revision).toBe('4')
    })

    test('a database without its checksum needs --skip-hash-check', async () => {
      const etcd = await realEtcd()
      await etcdctl(etcd, 'put', 'a', '1')
      const file = await saved(etcd)
      writeFileSync(file, readFileSync(file).subarray(0, -32))
      const folder = temporaryFolder()
      const refused = await quorateIn(folder, 'restore', file)
      expect(refused).toMatchObject({
        exitCode: 2,
        stderr: expect.stringMatching(/^.*--skip-hash-check\n$/),
      })
      expect(readdirSync(folder)).toEqual([])
      const flags = ['--skip-hash-check', '--bump-revision=1000', '--mark-compacted']
      const { url, stderr } = await restoredNode(file, ...flags)
      expect(stderr).toContain('lacks the writes that were only in its log')
      expect(await rangeAt(url, 0)).toEqual({ ...(await rangeAt(etcd, 0)), revision: '1002' })
      expect((await rangeAt(url, 2)).message).toContain('compacted')
    })

    test('etcdctl snapshot save works against Quorate, and quorate restore reads its file', async () => {
      const original = await restoredNode(await saved(await realEtcd()), keepRevision)
      const last = await writeHistory(original.url)
      const file = await saved(original.url)
      const [whole, compacted] = [
        await restoredNode(file, keepRevision),
        await restoredNode(file, '--mark-compacted', keepRevision),
      ]
      for (const revision of [2, 40, last])
        expect(await rangeAt(whole.url, revision)).toEqual(await rangeAt(original.url, revision))
      expect(await rangeAt(compacted.url, last)).toEqual(await rangeAt(original.url, last))
      expect((await rangeAt(compacted.url, last - 1)).message).toContain('compacted')
    })
  },
)
