import { execFile, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { Etcd3, EtcdLockFailedError, EtcdPermissionDeniedError, type IOptions } from 'etcd3'
import { describe, expect, onTestFinished, test } from 'vitest'
import { freePorts } from '../runtime/free-ports.ts'
import { eventually } from './testing/eventually.ts'
import { base64, http, post } from './testing/http-client.ts'
import { protocols, startService } from './testing/service-cluster.ts'

// etcd's own clients, as they are published.

const isLong = Boolean(process.env.QUORATE_LONG_TESTS)
const setups: object[] = isLong
  ? [...protocols.map((protocol) => ({ protocol, nodes: 3 })), { flags: ['--node-http2'] }]
  : [{ nodes: 1 }]

function etcd3(hosts: string, options: Partial<IOptions> = {}): Etcd3 {
  const client = new Etcd3({ ...options, hosts })
  onTestFinished(() => client.close())
  return client
}

function startEtcdctl(url: string, words: string, input = '') {
  const flags = [`--endpoints=${url}`, '--dial-timeout=60s', '--command-timeout=60s']
  const running = promisify(execFile)('etcdctl', [...flags, ...words.split(' ')])
  const { child } = running
  let output = ''
  child.stdin?.end(input)
  child.stdout?.on('data', (text: string) => {
    output += text
  })
  onTestFinished(() => void child.kill('SIGKILL'))
  return {
    child,
    output: () => output,
    ended: running.then(
      ({ stdout }) => stdout,
      ({ stderr }: { stderr: string }) => stderr,
    ),
  }
}

const etcdctl = (url: string, words: string, input?: string) =>
  startEtcdctl(url, words, input).ended

const queued = (url: string, name: string, count: number) =>
  eventually(async () =>
    expect((await http('GET', `${url}/kv/${name}/?prefix`)).json.count).toBe(count),
  )

describe.each(setups)('etcd3 with %j', (setup) => {
  test('writes, watches, locks and holds an election', async () => {
    const { urlOf } = await startService(setup)
    const [one, other] = [etcd3(urlOf(0)), etcd3(urlOf(1))]
    const watcher = await other.watch().prefix('k').only('delete').withPreviousKV().create()
    const deleted = once(watcher, 'delete')
    const lease = one.lease(60)
    await lease.put('key').value('leased')
    expect((await lease.keepaliveOnce()).TTL).toBe('60')
    expect(
      (await other.if('key', 'Value', '==', 'leased').else(other.delete().key('key')).commit())
        .succeeded,
    ).toBe(true)
    await lease.revoke()
    expect(String((await deleted)[1].value)).toBe('leased')
    await watcher.cancel()

    await one
      .lock('job')
      .do(() => expect(other.lock('job').acquire()).rejects.toThrow(EtcdLockFailedError))
    expect(await other.lock('job').do(() => 'got it')).toBe('got it')

    const first = one.election('chief').campaign('one')
    await first.wait()
    const second = other.election('chief').campaign('other')
    await queued(urlOf(0), 'election/chief', 2)
    expect(await other.election('chief').leader()).toBe('one')
    await Promise.all([second.wait(), first.resign()])
    expect(await one.election('chief').leader()).toBe('other')
    await second.resign()
  })

  test('logs in, and logs in again when its token expires', async () => {
    const { urlOf } = await startService(setup)
    const setter = etcd3(urlOf(0))
    await (await setter.user('root').create('secret')).addRole('root')
    await setter.user('guest').create('guest')
    await setter.auth.authEnable()
    const root = etcd3(urlOf(1), { auth: { username: 'root', password: 'secret' } })
    await root.user('root').setPassword('secret')
    await root.put('a').value('b')
    const guest = etcd3(urlOf(2), { auth: { username: 'guest', password: 'guest' } })
    await expect(guest.get('a').string()).rejects.toThrow(EtcdPermissionDeniedError)
  })
})

describe.skipIf(spawnSync('etcdctl', ['version']).error)('etcdctl (needs etcd-client)', () => {
  test.each(setups)('writes, watches, locks and holds an election with %j', async (setup) => {
    const { url, urlOf } = await startService(setup)
    const watching = startEtcdctl(urlOf(1), 'watch a --rev=1')
    expect(await etcdctl(url, 'put a 1')).toBe('OK\n')
    expect(await etcdctl(urlOf(2), 'txn', 'value("a") = "1"\n\ndel a\n\n\n')).toBe('SUCCESS\n\n1\n')
    await eventually(() => expect(watching.output()).toBe('PUT\na\n1\nDELETE\na\n\n'))
    expect(await etcdctl(url, 'get a --rev=9')).toContain(
      'Error: etcdserver: mvcc: required revision is a future revision',
    )

    // A lock acquired through the server's lock service blocks etcdctl.
    const { key } = await post(url, 'lock/lock', { name: base64('job') })
    const locking = startEtcdctl(urlOf(1), 'lock job echo inside')
    await queued(url, 'job', 2)
    expect(locking.output()).toBe('')
    await post(url, 'lock/unlock', { key })
    expect(await locking.ended).toBe('inside\n')

    const first = startEtcdctl(url, 'elect chief one')
    await eventually(() => expect(first.output()).toContain('\none\n'))
    const second = startEtcdctl(urlOf(2), 'elect chief other')
    await queued(url, 'chief', 2)
    expect(second.output()).toBe('')
    first.child.kill('SIGINT')
    await eventually(() => expect(second.output()).toContain('\nother\n'))
  })

  test.runIf(isLong)('changes members and moves the leader', async () => {
    const { url, urlOf, node, leader } = await startService({ nodes: 3 })
    const [port] = await freePorts(1)
    const add = `member add new --learner --peer-urls=http://127.0.0.1:${port}`
    const [, id] = /Member +(\w+) added/.exec(await etcdctl(url, add)) ?? []
    expect(await etcdctl(url, 'member list')).toMatch(new RegExp(`${id}, .*:${port}.*true`))
    expect(await etcdctl(url, add)).toContain('Peer URLs already exists')
    expect(await etcdctl(url, `member promote ${id}`)).toContain('in sync with leader')
    expect(await etcdctl(url, `member remove ${id}`)).toContain('removed')
    await eventually(async () => {
      const from = await leader()
      const to = (from + 1) % 3
      expect(
        await etcdctl(urlOf(from), `move-leader ${node(0).members.idOf(to).toString(16)}`),
      ).toContain('transferred')
      expect(await leader()).toBe(to)
    })
  })
})
