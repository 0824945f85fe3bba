// Each way to start a host or a node, in a clone. There the adapters are TypeScript files that import our other packages.

import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateOfClone } from '../testing/command.ts'

const listen = `process.getBuiltinModule('node:net').createServer((socket) => socket.end('pong')).listen(port)`
const program = `const port = Number(process.env.PORT)\n${listen}`
const servers = {
  'server.mjs': program,
  'server.cjs': program,
  'server.js': program,
  'server.ts': program.replace('port', 'port: number'),
  'preload.cjs': '',
}

/** Its client calls each role in turn, and a run holds only if every role has replied. */
const systemWith = (roles: string) => `import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { defineSystem } from 'quorate/system'

const roles = { ${roles} }
const names = Object.keys(roles)
const env = ({ port }) => ({ PORT: port })
const ping = ({ name, port }) => async () => (await text(connect(port, name))) === 'pong'
export default defineSystem({
  roles: Object.fromEntries(names.map((name) => [name, { ...roles[name], env }])),
  clients: 1,
  client: ({ servers }) => Object.fromEntries(servers.map((server) => [server.role, ping(server)])),
  requests: (random) => () => ({ type: random.pick(names) }),
  finalRequests: names.map((type) => ({ type })),
  model: { initial: 0, step: (state) => [state, true] },
})`

async function expectHeld(folder: string, line: string): Promise<void> {
  const { exitCode, stdout, stderr } = await quorateOfClone(folder, 'test', ...line.split(' '))
  expect(exitCode, stdout + stderr).toBe(0)
}

test('each kind of command starts its server, and so does a start function', async () => {
  const folder = temporaryFolder()
  const system = systemWith(`
    module: { command: () => ['./server.mjs'] },
    commonjs: { command: () => ['./server.cjs'] },
    javascript: { command: () => ['MODE=test', 'node', './server.js'] },
    typescript: { command: () => ['./server.ts'] },
    preloaded: { command: () => ['node', '--require', './preload.cjs', './server.mjs'] },
    tsx: { command: () => ['tsx', './server.ts'] },
    'ts-node': { command: () => ['ts-node', './server.ts'] },
    started: { start: ({ port }) => void ${listen} },`)
  for (const [name, text] of Object.entries({ ...servers, 'all.system.mjs': system }))
    writeFileSync(join(folder, name), text)
  await expectHeld(folder, './all.system.mjs --for 1s --fault pause:0@100ms+10ms')
})

test('a search starts a server in plain JavaScript from its threads', {
  tags: 'long',
}, async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'server.mjs'), program)
  const system = systemWith(`server: { command: () => ['./server.mjs'] }`)
  writeFileSync(join(folder, 'one.system.mjs'), system)
  await expectHeld(folder, './one.system.mjs --for 1s --faults pause --runs 3 --threads 2')
})

/** @param call the body of a function that returns true if the service at `port` has answered */
async function expectServiceHolds(service: string, call: string): Promise<void> {
  const folder = temporaryFolder()
  writeFileSync(
    join(folder, 'service.system.mjs'),
    `export default {
      roles: { service: { service: '${service}' } },
      clients: 1,
      client: ({ server: { name, port } }) => ({ async ping() { ${call} } }),
      requests: () => () => ({ type: 'ping' }),
      finalRequests: [{ type: 'ping' }],
      settleMs: 0,
      model: { initial: 0, step: (state) => [state, true] },
    }`,
  )
  await expectHeld(folder, './service.system.mjs --for 1s --fault pause:0@100ms+10ms')
}

test('the service etcd answers', { tags: 'long' }, async () => {
  const url = "'http://' + name + ':' + port + '/version'"
  await expectServiceHolds('etcd', `return (await fetch(${url})).ok`)
})

test.runIf(redisFound && process.platform === 'linux')(
  `the service redis answers${unlessRedis}`,
  { tags: 'long' },
  async () => {
    await expectServiceHolds(
      'redis',
      `const socket = process.getBuiltinModule('node:net').connect(port, name)
      socket.write('PING\\r\\n')
      for await (const reply of socket) return String(reply).startsWith('+PONG')`,
    )
  },
)

async function expectEchoHolds(language: string, program: string): Promise<void> {
  const folder = temporaryFolder()
  await quorateOfClone(folder, 'new', 'echo', '--node', language)
  await expectHeld(folder, `-w echo --nodes 1 --for 1s --bin ${program}`)
}

test.for(['echo.mjs', 'echo.mjs --real-time'])('--bin %s starts its node', async (program) => {
  await expectEchoHolds('js', program)
})

test.runIf(spawnSync('python3', ['--version']).status === 0)(
  '--bin starts a node in Python (needs python3)',
  { tags: 'long' },
  () => expectEchoHolds('python', 'echo.py'),
)
