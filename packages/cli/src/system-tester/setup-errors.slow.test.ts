// Which failures of `quorate test` are setup errors, and which are violations. Each case takes several runs of a program,
// so CI has one case for each rule that decides this, and the long tier has the variations.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { folderWith } from '@quorate/operating-system/testing/folder-with'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import {
  oneRun,
  serve,
  server,
  setAnswer,
  systemWith,
  testNode,
  withoutFaults,
} from './testing/small-programs.ts'

describe('a program that cannot be loaded gets exit code 2, the cause and the remedy', () => {
  const servers: ['ci' | 'long', string, RegExp][] = [
    ['ci', "import 'absent'", /Cannot find package 'absent'.*\. Check the name, and install/],
    [
      'long',
      "require('./absent')",
      /Cannot find module '\.\/absent', at main\.ts(:1)?\. Check the path/,
    ],
    ['long', "import '~/absent'", /Cannot find module '.*app\/src\/absent'.*\. Check the path/],
    ['ci', "import '@/absent'", /'@\/absent'.*\. Check the alias/],
    [
      'long',
      "import { absent } from 'node:fs'; absent()",
      /export named 'absent'.*\. Check the name/,
    ],
    ['ci', 'let a = (;', /could not be compiled: Expression expected, at main\.ts:1\. Correct/],
    [
      'long',
      'export {}\nlet a; let a',
      /'a' has already been declared, at main\.ts:2\. Correct the syntax/,
    ],
    [
      'ci',
      "\nthrow new Error('PORT is not set')",
      /PORT is not set, at main\.ts:2\. Check that it starts/,
    ],
    ['ci', '', /exited with code 0 while it was starting.* has to keep running/],
    [
      'long',
      "import './server'; setTimeout(() => import('abs' + 'ent'), 1_000)",
      /Cannot find package 'absent'/,
    ],
    [
      'long',
      "import './server'; setTimeout(() => import('./bro' + 'ken'), 1_000)",
      /expected, at broken\.ts:1/,
    ],
    [
      'long',
      "import './server'; setTimeout(() => import('./bro' + 'ken.mjs'), 1_000)",
      /Unexpected token ';', at broken\.mjs:1\. Correct the syntax/,
    ],
  ]
  for (const [tier, main, message] of servers) {
    test(`a server: ${main}`, longUnless(tier === 'ci'), async () => {
      const files = {
        'main.ts': main,
        'tsconfig.json': '{ "compilerOptions": { "paths": { "~/*": ["./src/*"] } } }',
        'broken.ts': 'let a = (;',
        'broken.mjs': 'let a = (;',
        'server.ts': `${server}\n${setAnswer}`,
      }
      const result = await quorateIn(systemWith(['main.ts'], files), ...withoutFaults)
      expect(result).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringMatching(message) })
      expect(result.stderr).toMatch(/^quorate: .*\n$/)
    })
  }

  test('a client', { tags: 'long' }, async () => {
    const files = { 'main.ts': "import './server'" }
    const folder = systemWith(['main.ts'], files, "client: () => import('absent')")
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/client could not load its program: .*'absent'/),
    })
  })

  test('a mistyped name in a client, also in the JUnit report', async () => {
    const files = { 'main.ts': "import './server'", 'junit.xml': 'the report of an earlier run' }
    const folder = systemWith(['main.ts'], files, 'client: () => ({ get: () => mistyped })')
    const { exitCode, stderr } = await quorateIn(
      folder,
      ...withoutFaults,
      '--junit',
      'app/junit.xml',
    )
    expect([exitCode, stderr]).toEqual([
      2,
      expect.stringMatching(/mistyped is not defined, at a\.system\.mjs:7/),
    ])
    expect(readFileSync(join(folder, 'app/junit.xml'), 'utf8')).toMatch(
      /errors="1".*mistyped is not defined/s,
    )
  })

  test.for<[string, string, number, RegExp]>([
    [
      'in another file',
      "import('./get.mjs')",
      2,
      /get\(\): ReferenceError: mistyped .* get\.mjs:1/,
    ],
    [
      'only after a fault',
      "({ get: () => fetch('http://127.0.0.1:' + server.port).then((one) => one.text(), () => mistyped) })",
      3,
      /client has a mistake in the client's get\(\)/,
    ],
    [
      'not if it throws a ReferenceError on purpose',
      "({ get() { if (Math.random() < 0.5) throw new ReferenceError('x is not defined'); return '42' } })",
      0,
      /held/,
    ],
  ])('a mistyped name in a client: %s', { tags: 'long' }, async ([, client, code, message]) => {
    const main = `import './server'; ${setAnswer}`
    const files = { 'main.ts': main, 'get.mjs': 'export const get = () => mistyped' }
    const folder = systemWith(['main.ts'], files, `client: ({ server }) => ${client}`)
    const { exitCode, stdout, stderr } = await quorateIn(
      folder,
      ...oneRun,
      '--fault',
      'kill:0@1s+0.5s',
    )
    expect([exitCode, stdout + stderr]).toEqual([code, expect.stringMatching(message)])
  })

  test('a function of a client', { tags: 'long' }, async () => {
    const files = { 'main.ts': "import './server'" }
    const folder = systemWith(['main.ts'], files, "client: () => ({ get: () => import('absent') })")
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/in the client's get\(\): .*Cannot find package 'absent'/),
    })
  })

  const nodes: ['ci' | 'long', string, string, RegExp][] = [
    ['long', 'main.ts', "import 'absent'", /Cannot find package 'absent'/],
    ['long', 'main.ts --real-time', "import 'absent'", /Cannot find package 'absent'/],
    ['ci', 'main.ts --real-time', "throw new Error('no key')", /no key, at main\.ts:1/],
    [
      'long',
      'main.ts',
      "import fs from 'node:fs'; await fs.promises.readFile('config')",
      /ENOENT.*'config'/,
    ],
    [
      'long',
      'main.py --real-time',
      'import os; os.environ["ABSENT"]',
      /KeyError: 'ABSENT', at main\.py:1/,
    ],
    ['ci', 'main.sh', '#!/bin/sh\necho no key >&2; exit 3', /code 3 while it was starting: no key/],
    [
      'ci',
      'main.py',
      'import absent',
      /No module named 'absent'.*\. Check the name, and install.*activate/,
    ],
    ['long', 'main.py --real-time', 'def f(:', /SyntaxError/],
  ]
  for (const [tier, bin, text, message] of nodes) {
    test(`--bin ${bin}: ${text}`, longUnless(tier === 'ci'), async () => {
      const words = bin.split(' ')
      expect(await testNode({ [words[0] as string]: text }, ...words)).toMatchObject({
        exitCode: 2,
        stderr: expect.stringMatching(message),
      })
    })
  }
})

const database = `import { once } from 'node:events'; import fs from 'node:fs'; import http from 'node:http'; import net from 'node:net'
  import { setTimeout as sleep } from 'node:timers/promises'
  const connect = (host = 'localhost') => once(net.connect(5432, host), 'connect')
  const retry = (left, host) => connect(host).catch((error) => left ? sleep(3_000).then(() => retry(left - 1, host)) : Promise.reject(error))
  const listen = (handle = () => {}) =>
    http.createServer(async (_, response) => { await handle(response); response.end('42') }).listen(Number(process.argv[2]))\n`

function testWithDatabase(main: string, ...faults: string[]) {
  const folder = systemWith(['main.mjs'], { 'main.mjs': database + main, 'config.json': '{}' })
  const flags = (faults.length > 0 ? faults : ['loss:0%@0s']).flatMap((one) => ['--fault', one])
  return quorateIn(folder, ...oneRun, '--for', '8s', ...flags)
}

describe('a server that lacks what it needs gets exit code 2, the cause and the remedy', () => {
  const noDatabase = /server tried port 5432, on which no host ever listened.* add a role/
  const servers: ['ci' | 'long', string, RegExp, ...string[]][] = [
    ['ci', 'await connect(); listen()', noDatabase],
    ['long', 'await retry(3); listen()', noDatabase],
    ['long', 'await retry(1); listen()', noDatabase, 'kill:0@0s+0.1s'],
    ['long', 'listen(() => connect())', noDatabase],
    ['long', "listen(() => fetch('http://localhost:5432'))", noDatabase],
    [
      'ci',
      "fs.existsSync('config.json'); listen((response) => { console.error('\\x1b[31m[App] ERROR [Api] \\x1b[39m' + new TypeError('no key').stack); response.destroy() })",
      /^quorate: no request succeeds.* server logged TypeError: no key\. server looked for 'config/,
    ],
    ['long', 'await retry(Infinity); listen()', /^quorate: no request succeeds.* tried port 5432/],
    [
      'ci',
      "listen(() => connect('db').catch(() => process.exit(1)))",
      /without any fault, and printed nothing\. server looked up db,/,
    ],
    [
      'long',
      "listen(); await retry(1, 'db').catch((parent) => Promise.reject(Object.assign(new Error('no'), { parent })))",
      /without any fault: Error: no: getaddrinfo ENOTFOUND db.* server looked up db,/,
    ],
    ['long', "await sleep(7_000); throw new Error('no key')", /without any fault: Error: no key/],
    [
      'ci',
      "listen(() => fs.promises.readFile('config.json'))",
      /looked for 'config\.json' .* files/,
    ],
    [
      'long',
      "listen(() => import('absent').catch((error) => { console.error(error); process.exit(1) }))",
      /could not load its program: .*'absent'.* install/,
    ],
    [
      'long',
      "listen((response) => import('absent').catch((error) => { console.error(error); response.destroy() }))",
      /^quorate: no request succeeds.*'absent'.* install/,
    ],
  ]
  for (const [tier, main, message, ...faults] of servers) {
    test(main, longUnless(tier === 'ci'), async () => {
      const result = await testWithDatabase(main, ...faults)
      expect(result).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringMatching(message) })
    })
  }
})

test('a final request that lacks a package gets exit code 2, although earlier requests succeeded', {
  tags: 'long',
}, async () => {
  const main = `let count = 0
    listen((response) => ++count > 3 && import('absent').catch((error) => { console.error(error); response.destroy() }))`
  const folder = systemWith(
    ['main.mjs'],
    { 'main.mjs': database + main },
    "finalRequests: [{ type: 'get' }]",
  )
  expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/the final get fails.*'absent'/),
  })
})

test.for<[string, number, RegExp]>([
  ["await connect('etcd').catch(() => sleep(1e6))", 2, /no host is elected.* looked up etcd,/],
  ["await ping(); throw new Error('QUEUE_NAME is not set')", 1, /QUEUE_NAME is not set/],
  ["await ping(); throw new Error('id 0 was given twice')", 1, /given twice/],
])(
  'a worker beside a ready role that does %s',
  { tags: 'long' },
  async ([main, exitCode, message]) => {
    const ping = "const ping = () => fetch('http://127.0.0.1:2379/health')\n"
    const folder = folderWith({
      'worker.mjs': database + ping + main,
      'a.system.mjs': `export default {
      roles: { etcd: { service: 'etcd' }, worker: { command: () => ['worker.mjs'] } },
      election: { leaseMs: 100 },
    }`,
    })
    const result = await quorateIn(
      folder,
      ...'test a.system.mjs --for 1s --no-shrink --fault loss:0%@0s'.split(' '),
    )
    expect(result.stdout + result.stderr).toMatch(message)
    expect(result.exitCode).toBe(exitCode)
  },
)

describe('a failure that the test has caused stays a violation', () => {
  for (const [index, load] of [
    "require(process.cwd() + '/state.json')",
    "require('node:module').createRequire(process.cwd() + '/')('./state.json')",
    "JSON.parse('state.json')",
  ].entries()) {
    test(
      `a server that cannot load its own data after a restart: ${load}`,
      longUnless(index === 0),
      async () => {
        const main = `import './server'; import fs from 'node:fs'; ${setAnswer}
      if (fs.existsSync('started')) ${load}
      fs.writeFileSync('started', '')`
        const folder = systemWith(['main.ts'], { 'main.ts': main })
        const result = await quorateIn(folder, ...oneRun, '--fault', 'kill:0@0.5s+0.1s')
        expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('state.json') })
      },
    )
  }

  test('a server that has logged a missing optional package', { tags: 'long' }, async () => {
    const main = `import './server'; import fs from 'node:fs'; ${setAnswer}
      try { require('metrics') } catch (error) { console.warn(error) }
      if (fs.existsSync('lock')) process.exit(1)
      fs.writeFileSync('lock', '')`
    const folder = systemWith(['main.ts'], { 'main.ts': main })
    const result = await quorateIn(folder, ...oneRun, '--fault', 'kill:0@0.5s+0.1s')
    expect(result).toMatchObject({ exitCode: 1 })
  })

  test.for(['main.ts', 'main.ts --real-time'])(
    '--bin %s that throws in its handler of init',
    async (bin) => {
      const main = `${serve}handlers.init = () => (null as any).x; serve()`
      expect(await testNode({ 'main.ts': main }, ...bin.split(' '))).toMatchObject({ exitCode: 1 })
    },
  )

  const telemetry = "await connect('telemetry').catch(console.error); let count = 0"
  const servers: ['ci' | 'long', string, string, ...string[]][] = [
    [
      'long',
      'exits after some requests',
      `${telemetry}; listen(() => ++count === 20 && process.exit(1))`,
    ],
    [
      'ci',
      'misses an optional file, and throws',
      "fs.existsSync('config.json'); listen(() => null.x)",
    ],
    [
      'long',
      'misses a folder, and loses a file of a similar name',
      "fs.existsSync('config.json'); listen(() => fs.renameSync('config.json.tmp', 'a'))",
    ],
    [
      'long',
      'misses a service and an optional package in a handler that throws',
      "listen(async () => { await connect('metrics').catch(() => import('tracer')).catch(() => {}); throw Object.assign(new Error('no'), { kind: 'compile' }) })",
    ],
    [
      'ci',
      'misses a service and an optional package at its start, and never answers',
      `${telemetry}; await import('tracer').catch(() => {}); listen(() => new Promise(() => {}))`,
    ],
    [
      'long',
      'gives up on a service after it has served',
      "listen(); retry(2, 'db').catch(() => process.exit(1))",
    ],
    ['long', 'answers no request, and misses nothing', 'listen((response) => response.destroy())'],
    ['long', 'has a mistake in a timer', `${telemetry}; listen(); await sleep(1_000); null.x`],
    [
      'ci',
      'needs a database only after a restart',
      "if (fs.existsSync('started')) await connect(); fs.writeFileSync('started', ''); listen()",
      'kill:0@1s+0.1s',
    ],
  ]
  for (const [tier, name, main, ...faults] of servers) {
    test(`a server that ${name}`, longUnless(tier === 'ci'), async () => {
      expect(await testWithDatabase(main, ...faults)).toMatchObject({ exitCode: 1 })
    })
  }

  test('a server that answers no request with some seeds', { tags: 'long' }, async () => {
    const main =
      'const isStuck = Math.random() < 0.3; listen((response) => isStuck && response.destroy())'
    const folder = systemWith(['main.mjs'], { 'main.mjs': database + main })
    const result = await quorateIn(folder, ...oneRun, '--runs', '10', '--fault', 'pause:0@1s+0.1s')
    expect(result).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('no request ever succeeded'),
    })
  })

  test('wrong replies, although another request lacks its database', async () => {
    const main = `http.createServer((request, response) => {
        if (request.url === '/') return response.end('41')
        connect().catch((error) => { console.error(new Error('connect ECONNREFUSED 127.0.0.1:5432')); response.destroy() })
      }).listen(Number(process.argv[2]))`
    const members = `client: ({ server }) => {
        const get = (path) => async () => (await fetch('http://127.0.0.1:' + server.port + path)).text()
        return { get: get('/'), stats: get('/stats') }
      },
      requests: (random) => () => ({ type: random.pick(['get', 'stats']) }),`
    const testWith = (code: string) =>
      quorateIn(
        systemWith(['main.mjs'], { 'main.mjs': database + code }, members),
        ...withoutFaults,
      )
    expect(await testWith(main)).toMatchObject({ exitCode: 1 })
    expect(await testWith(main.replace('41', '42'))).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/no stats succeeds.* tried port 5432/),
    })
  })

  test('a server that has logged a missing package at its start, and stops serving', {
    tags: 'long',
  }, async () => {
    const main = `await import('absent').catch(console.error); let count = 0
      listen((response) => ++count > 3 && response.destroy())`
    const folder = systemWith(
      ['main.mjs'],
      { 'main.mjs': database + main },
      "finalRequests: [{ type: 'get' }]",
    )
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({ exitCode: 1 })
  })

  test('peers that miss their telemetry, and fail once they have met', {
    tags: 'long',
  }, async () => {
    const main = `${telemetry}; const port = Number(process.argv[2])
      listen(() => { throw new Error('two leaders') })
      await sleep(100); await fetch('http://127.0.0.1:' + (port ^ 1))`
    const folder = systemWith(['main.mjs'], { 'main.mjs': database + main }, '', 'count: 2')
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({ exitCode: 1 })
  })

  test('nodes of which one fails at nearly every start', { tags: 'long' }, async () => {
    const main = `${serve}if (Math.random() < 0.4) throw new Error('a race'); serve()`
    const result = await testNode({ 'main.ts': main }, 'main.ts', '--nodes', '9', '--no-shrink')
    expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('a race') })
  })

  test('a server whose start fails only for some seeds', { tags: 'long' }, async () => {
    const main = `import './server'; ${setAnswer}; if (Math.random() < 0.2) throw new Error('a race')`
    const folder = systemWith(['main.ts'], { 'main.ts': main })
    const result = await quorateIn(folder, ...withoutFaults, '--runs', '20')
    expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('a race') })
  })
})
