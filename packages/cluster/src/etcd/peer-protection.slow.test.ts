import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { NodeOptions } from '../config/node-options.ts'
import { ProcessHost } from '../host/process-host.ts'
import { LocalNodes } from '../testing/local-nodes.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { http, post } from './testing/http-client.ts'
import { protocols } from './testing/service-cluster.ts'

const root = `Basic ${btoa('root:secret')}`
const refusal = /authentication is enabled, but .* no TLS.*--insecure/

/** A cluster whose node 0 serves clients, and has the user root. Its log is never replaced by a snapshot. */
async function startWithRoot(protocol: (typeof protocols)[number], size: number, flags: string) {
  const nodes = await LocalNodes.prepare(protocol, size)
  const [clientPort] = (await freePorts(1)) as [number]
  const url = `http://127.0.0.1:${clientPort}`
  const keepsLog = `--param snapshot${protocol === 'raft' ? 'Entries' : 'Slots'}=10000`
  const start = (index: number, more = '', overrides: Partial<NodeOptions> = {}) =>
    nodes.start(index, `${keepsLog} ${more}`, { ...(index === 0 && { clientPort }), ...overrides })
  await Promise.all(Array.from({ length: size }, (_, index) => start(index, flags)))
  await nodes.leader()
  await post(url, 'auth/user/add', { name: 'root', password: 'secret' })
  await post(url, 'auth/user/grant', { user: 'root', role: 'root' })
  return { nodes, url, start }
}

/** The commit index is saved without an fsync, so a crash can lose it. */
function loseCommitIndex(): void {
  const spy = vi.spyOn(ProcessHost.prototype, 'saveCommitIndex').mockReturnValue()
  onTestFinished(() => spy.mockRestore())
}

test('a root password without TLS is refused before the node joins', async () => {
  const nodes = await LocalNodes.prepare('raft', 2)
  await nodes.startAll()
  const path = join(temporaryDirectory(), 'password')
  writeFileSync(path, 'secret')
  await expect(
    nodes.start(2, `--join ${nodes.address(0)} --root-password-file ${path}`),
  ).rejects.toThrow(refusal)
  expect(nodes.at(0).members.list()).toHaveLength(2)
})

test('a node without TLS refuses to enable authentication', async () => {
  const { url } = await startWithRoot('raft', 1, '')
  expect((await post(url, 'auth/enable')).message).toMatch(/no TLS.*--insecure/)
  expect((await http('PUT', `${url}/kv/a`, 'b')).status).toBe(200)
})

test.each(protocols)(
  'a restarted %s node knows of authentication before it has applied its log',
  async (protocol) => {
    loseCommitIndex()
    const { nodes, url, start } = await startWithRoot(protocol, 2, '--insecure')
    await post(url, 'auth/enable')
    await nodes.stopAll()
    await expect(start(0)).rejects.toThrow(refusal)

    const { clientSide } = await start(0, '--insecure')
    expect(clientSide.etcd?.store.accounts.isEnabled).toBe(false)
    expect((await http('GET', `${url}/status`)).status).toBe(401)
    for (const route of ['cluster/member/list', 'maintenance/status', 'maintenance/snapshot'])
      expect(JSON.stringify(await post(url, route)), route).toContain('user name is empty')
  },
)

test('a node that cannot read its log without a quorum shows its members only once it has caught up', async () => {
  loseCommitIndex()
  const { nodes, url, start } = await startWithRoot('raft', 2, '--insecure')
  await post(url, 'auth/enable')
  const { storedLogOf: _, ...protocol } = nodes.at(0).host.protocol
  await nodes.stopAll()
  await start(0, '--insecure', { protocol })
  const answer = post(url, 'cluster/member/list')
  await expect.poll(() => nodes.at(0).clientSide.etcd?.metrics()).toMatch(/started.*MemberList/)
  await start(1, '--insecure')
  expect((await answer).members).toBeUndefined()
})

test('a member that was down when authentication was enabled asks the leader before it shows the members', async () => {
  const { nodes, url, start } = await startWithRoot('raft', 3, '--insecure')
  await nodes.stop(2)
  await post(url, 'auth/enable')
  const [clientPort] = (await freePorts(1)) as [number]
  for (const index of [0, 1]) nodes.at(index).transport.cut(2)
  await start(2, '--insecure', { clientPort })
  const answer = post(`http://127.0.0.1:${clientPort}`, 'cluster/member/list')
  await expect.poll(() => nodes.at(2).clientSide.etcd?.metrics()).toMatch(/started.*MemberList/)
  for (const index of [0, 1]) nodes.at(index).transport.heal(2)
  expect((await answer).members).toBeUndefined()
})

test('without TLS and --insecure, a node that cannot read its log shows its status without a quorum', async () => {
  const { nodes, url, start } = await startWithRoot('raft', 2, '')
  const { storedLogOf: _, ...protocol } = nodes.at(0).host.protocol
  await nodes.stopAll()
  await start(0, '', { protocol })
  expect((await post(url, 'cluster/member/list')).members).toHaveLength(2)
})

test('a node without TLS stops once it has joined a cluster with authentication', async () => {
  const { nodes, url, start } = await startWithRoot('raft', 2, '--insecure')
  await post(url, 'auth/enable')
  await start(2, `--join ${nodes.address(0)}`)
  expect(await nodes.failureOf(2)).toMatch(refusal)
})

test('a node that has joined and has no data yet does not show the members', async () => {
  const { nodes, url } = await startWithRoot('raft', 2, '--insecure')
  await post(url, 'auth/enable')
  const [clientPort] = (await freePorts(1)) as [number]
  for (const index of [0, 1]) nodes.at(index).transport.cut(2)
  await nodes.start(2, `--join ${nodes.address(0)} --insecure`, { clientPort })
  const answer = post(`http://127.0.0.1:${clientPort}`, 'cluster/member/list')
  await expect.poll(() => nodes.at(2).clientSide.etcd?.metrics()).toMatch(/started.*MemberList/)
  for (const index of [0, 1]) nodes.at(index).transport.heal(2)
  expect((await answer).members).toBeUndefined()
})

test('authentication that was disabled again, or never took effect, needs no TLS', async () => {
  loseCommitIndex()
  const { nodes, url, start } = await startWithRoot('raft', 2, '--insecure')
  await post(url, 'auth/enable')
  await post(url, 'auth/disable', {}, root)
  await post(url, 'auth/user/delete', { name: 'root' })
  expect((await post(url, 'auth/enable')).message).toContain('root user does not exist')
  await nodes.stopAll()
  await Promise.all([start(0), start(1)])
  await start(2, `--join ${nodes.address(0)}`)
  expect((await http('PUT', `${url}/kv/a`, 'b')).status).toBe(200)
  await nodes.agree()
  expect(nodes.failures.size).toBe(0)
})
