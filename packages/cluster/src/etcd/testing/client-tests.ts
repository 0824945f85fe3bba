import { execFile, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { promisify } from 'node:util'
import { Etcd3, EtcdLockFailedError, EtcdPermissionDeniedError, type IOptions } from 'etcd3'
import { describe, expect, onTestFinished, test } from 'vitest'
import { eventually } from './eventually.ts'
import { base64, http, post } from './http-client.ts'
import { type ServiceOptions, startService } from './service-cluster.ts'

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

export const etcdctl = (url: string, words: string, input?: string) =>
  startEtcdctl(url, words, input).ended

const queued = (url: string, name: string, count: number) =>
  eventually(async () =>
    expect((await http('GET', `${url}/kv/${name}/?prefix`)).json.count).toBe(count),
  )

export const lacksEtcdctl = spawnSync('etcdctl', ['version']).error !== undefined

/** Registers the tests of npm's etcd3, as it is published, against each of these clusters. */
export function testEtcd3(setups: readonly ServiceOptions[]): void {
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
}

/** Registers the test of etcdctl against each of these clusters. */
export function testEtcdctl(setups: readonly ServiceOptions[]): void {
  describe.skipIf(lacksEtcdctl)('etcdctl (needs etcdctl)', () => {
    test.each(setups)('writes, watches, locks and holds an election with %j', async (setup) => {
      const { url, urlOf } = await startService(setup)
      const watching = startEtcdctl(urlOf(1), 'watch a --rev=1')
      expect(await etcdctl(url, 'put a 1')).toBe('OK\n')
      expect(await etcdctl(urlOf(2), 'txn', 'value("a") = "1"\n\ndel a\n\n\n')).toBe(
        'SUCCESS\n\n1\n',
      )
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
  })
}
