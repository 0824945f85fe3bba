import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'
import type { TestOptions } from '../job/test-options.ts'
import { loadSystem } from './system-file.ts'

/** A valid system, with some of its members replaced. */
function systemWith(members: string): string {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'server.js'), '')
  const file = join(folder, 'a.system.mjs')
  writeFileSync(
    file,
    `export default {
      roles: { server: { command: () => ['./server.js'] } },
      client: () => ({ get() {} }),
      requests: () => () => ({ type: 'get' }),
      properties: { fine() {} },
      ${members}
    }`,
  )
  return file
}

test.for<[string, string[]]>([
  ["faults: ['crash', 'pause']", ['kill', 'pause']],
  ["faults: ['partition']", ['partition']],
])('a search of a system with %s draws %j', async ([members, kinds]) => {
  expect((await loadSystem(systemWith(members))).randomFaults).toEqual(kinds)
})

const withRole = (members: string) => `roles: { server: { start() {}, count: 3, ${members} } }`
const withCommand = (words: string) => `roles: { server: { command: () => ${words} } }`

test.for<[string, string, TestOptions?]>([
  ['modle: {}', 'Did you mean model?'],
  ['client: undefined', 'client'],
  ['roles: {}', 'roles is empty'],
  ['roles: { server: {} }', 'the role server needs command or start'],
  ['roles: { server: { command() {}, start() {} } }', 'has both command and start'],
  ['roles: { server: { start() {}, count: 0 } }', 'roles.server.count'],
  ['roles: { client: { start() {} } }', "the role 'client' is that of the clients' own hosts"],
  ["clients: 'servers'", 'one of the roles server'],
  ['clients: 100', 'at most 100 hosts'],
  ['properties: {}', 'nothing would be checked'],
  ['converges: true', 'converges compares the replies to finalRequests'],
  ["faults: ['flood']", 'faults[0]'],
  ["requests: () => ({ type: 'get' })", 'requests must return a function'],
  [withCommand("'./server.js 80'"), 'it must return a list'],
  ["nemeses: ['partition']", 'nemeses has been removed: use faults, and add reset'],
  [withCommand("['npm', 'start']"), 'name the file at which your program begins'],
  [withCommand("['./sever.js']"), "its path is relative to the system's file"],
  [withCommand("['./sever.js']"), '(Did you mean server.js?)'],
  [withCommand("['./server.js', {}]"), 'must be a string or a number'],
  [withCommand("['--inspect', './server.js']"), 'opens a real socket'],
  ["roles: { db: { service: 'mysql' } }", 'roles.db.service'],
  ["roles: { db: { service: 'etcd', count: 2 } }", 'etcd runs with 1 or 3'],
  ["roles: { db: { service: 'etcd', start() {} } }", 'has both service and start'],
  ["roles: { db: { service: 'etcd', config: {} } }", 'only the services redis and postgres take'],
  ["roles: { a: { service: 'etcd' }, b: { service: 'etcd' } }", 'only one cluster'],
  ["roles: { db: { service: 'redis' } }, clients: 'db'", 'no client can run inside redis'],
  [withRole("crashes: 'sometimes'"), 'roles.server.crashes'],
  [withRole("crashes: 'stop'"), 'so it needs maxFaulty'],
  [withRole("crashes: 'never', maxFaulty: 1"), 'remove one of them'],
  [withRole('maxFaulty: 4'), 'a count of only 3'],
  [withRole('maxFaulty: (count) => count / 2'), 'has maxFaulty 1.5: it must be a whole number'],
  [withRole('maxFaulty: () => missing'), 'maxFaulty that throws ReferenceError'],
  [`${withRole('maxFaulty: 3')}, clients: 'server'`, 'no client might be left'],
  [`${withRole('maxFaulty: 1')}, clients: 1`, 'give at least 2 clients'],
  [withRole('restart: true'), 'roles.server.restart'],
  [withRole('maxOutageMs: 0'), 'roles.server.maxOutageMs'],
  [withRole('gracePeriodMs: -1'), 'roles.server.gracePeriodMs'],
  [withRole("crashes: 'never', gracePeriodMs: 1"), 'rules out shutdowns'],
  [`${withRole("crashes: 'never'")}, faults: ['kill']`, 'crashes of every role rules it out'],
  [withRole("crashes: 'never'"), "server 1 has crashes: 'never'", { fault: ['shutdown:n1@1s'] }],
  [withRole("crashes: 'stop', maxFaulty: 1"), 'never restarts', { fault: ['kill:n1@1s+1s'] }],
  [withRole("crashes: 'stop', maxFaulty: 1"), 'stop n0 and n1', { fault: ['kill:0,1@1s'] }],
  [withRole(''), 'the role has server-0, server-1 and server-2', { fault: ['kill:server-3@1s'] }],
  [withRole(''), 'server 0 takes no snapshots', { fault: ['snapshot:server@1s'] }],
  ["roles: { db: { service: 'etcd', restart: 'always' } }", 'has both service and restart'],
  ['lock: {}', 'leaseMs'],
  ['requests: undefined', 'needs requests too'],
  ['', 'needs a system with a lock or an election', { fault: ['pause:holder@1s+1s'] }],
  ['', 'nodeCount does not apply to a system', { nodeCount: 3 }],
  ['', 'whose connections are ordered and reliable', { fault: ['duplicate:5%@0s'] }],
  ['', 'snapshot does not apply to a system', { nemesis: ['snapshot'] }],
])('a system with %j is refused: %s', async ([members, message, options]) => {
  const tested = testProgram({ system: systemWith(members), ...options })
  await expect(tested).rejects.toThrow(message)
  await expect(tested).rejects.toThrow(UsageError)
})

test('a server that is given by mistake is not started', async () => {
  const system = join(temporaryFolder(), 'server.mjs')
  writeFileSync(system, "throw new Error('started')")
  await expect(testProgram({ system })).rejects.toThrow('does not describe a system')
})
