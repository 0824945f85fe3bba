// How `quorate test` loads a Node.js program. tests/typescript-projects compares the language itself with `tsc`.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Files, folderWith } from '@quorate/engines/testing/folder-with'
import { describe, expect, test } from 'vitest'
import { quorateIn, start, temporaryFolder } from '../testing/command.ts'

const echoNode = {
  'package.json': '{ "type": "module" }',
  'tsconfig.json': '{ "compilerOptions": { "target": "es2022" } }',
  'serve.ts': `import { createInterface } from 'node:readline'
    export const handlers: Record<string, (body: any) => object> = { init: () => ({}) }
    export const serve = () => createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line)
      const reply = { ...handlers[body.type](body), type: body.type + '_ok', in_reply_to: body.msg_id }
      console.log(JSON.stringify({ src: dest, dest: src, body: reply }))
    })`,
  'echo.ts': `import { handlers } from './serve.ts'
    export interface Echo { echo: string }
    handlers.echo = ({ echo }: Echo) => ({ echo })`,
}
const serve = "import { handlers, serve } from './serve.ts'\n"

function testNode(files: Files, ...bin: string[]) {
  const flags = '-w echo --nodes 1 --for 1s --bin'.split(' ')
  return quorateIn(folderWith({ ...echoNode, ...files }), 'test', ...flags, ...bin)
}

describe('a node that held with release 0.5', () => {
  test('needs the side effects of an import of a type', async () => {
    const main = `import { type Echo } from './echo.ts'\n${serve}export type Request = Echo\nserve()`
    expect(await testNode({ 'main.ts': main }, 'main.ts')).toMatchObject({ exitCode: 0 })
  })

  test('has a namespace, and the flag of Node.js for it', async () => {
    const main = `${serve}namespace Echo { export const answer = ({ echo }: any) => ({ echo }) }
      handlers.echo = Echo.answer; serve()`
    const bin = ['node', '--', '--experimental-transform-types', 'main.ts']
    expect(await testNode({ 'main.ts': main }, ...bin)).toMatchObject({ exitCode: 0 })
  })
})

describe('a node that Node.js runs by itself', () => {
  const echoes = (answer: string) =>
    `${serve}handlers.echo = ({ echo }: any) => ({ echo: ${answer} }); serve()`
  const project = (manifest: object, compilerOptions: object) => ({
    'package.json': JSON.stringify(manifest),
    'tsconfig.json': JSON.stringify({ compilerOptions }),
  })
  const stores = { 'real.ts': "export const suffix = ''", 'mock.ts': "export const suffix = '!'" }
  const fromStore = `import { suffix } from '#store'\n${echoes('echo + suffix')}`
  const withImports = (store: object, options = {}) =>
    project({ type: 'module', imports: { '#store': store } }, options)

  test.for<[string, string, Files, ...string[]]>([
    [
      'follows --conditions',
      fromStore,
      {
        ...stores,
        ...withImports({ production: { 'module-sync': './real.ts' }, default: './mock.ts' }),
      },
      '--conditions=production',
    ],
    [
      'does not follow customConditions',
      fromStore,
      {
        ...stores,
        ...withImports({ test: './mock.ts', default: './real.ts' }, { customConditions: ['test'] }),
      },
    ],
    [
      'has the condition require',
      `import './echo.ts'; import { suffix } from './store.cts'\n${echoes('echo + suffix')}`,
      {
        ...stores,
        'store.cts': "exports.suffix = require('#store').suffix",
        ...withImports({ import: './mock.ts', require: './real.ts' }),
      },
    ],
    [
      'has native class fields',
      `class A { suffix? = '!' }\nclass B extends A { suffix?: string }\n${echoes("echo + (new B().suffix ?? '')")}`,
      project({ type: 'module' }, { module: 'nodenext', target: 'es2020', noEmit: true }),
    ],
    [
      'sees the updates of a module that tries an optional require',
      `import { last, set } from './state.ts'; await 0\n${echoes('(set(echo), last)')}`,
      {
        ...project({}, { module: 'nodenext', noEmit: true }),
        'state.ts':
          "try { require('absent') } catch {}\nexport let last; export const set = (one) => { last = one }",
      },
    ],
    [
      'imports a package with top-level await',
      `import { suffix } from 'later'\n${echoes('echo + suffix')}`,
      {
        ...project({}, { module: 'nodenext' }),
        'node_modules/later/package.json': '{ "type": "module", "exports": "./index.js" }',
        'node_modules/later/index.js': "export const suffix = await ''",
      },
    ],
    [
      'has a constant called exports',
      `const exports = ''\n${echoes('echo + exports')}`,
      project({}, { module: 'commonjs' }),
    ],
    [
      'runs the import of a type beside an enum',
      `import { type Echo } from './echo.ts'\n${serve}enum Kind { Echo }\nserve()`,
      {},
      '--experimental-transform-types',
    ],
  ])('%s', async ([, main, files, ...options]) => {
    const result = await testNode(
      { ...files, 'main.ts': main },
      'node',
      '--',
      ...options,
      'main.ts',
    )
    expect(result).toMatchObject({ exitCode: 0 })
  })
})

test.for([
  'tsx -- main.ts',
  'node -- --import tsx main.ts',
  'node -- -r ./echo main.ts',
  'main.ts --real-time',
])('--bin %s runs a node with a decorator', async (bin) => {
  const main = `${serve}const handler = (method: any, { name }: any) => void (handlers[name] = method)
      class Node { @handler echo({ echo }: any) { return { echo } } }
      serve()`
  const { exitCode, stdout } = await testNode({ 'main.ts': main }, ...bin.split(' '))
  expect(stdout).toContain(bin.includes('real') ? 'in real time' : 'in virtual time')
  expect(exitCode).toBe(0)
})

const server = `import { createServer } from 'node:http'
  createServer((_, response) => response.end(String(Reflect.get(globalThis, 'answer')))).listen(Number(process.argv[2]))`

/** The system is in a folder of its own, so that its folder is not the working directory. */
function systemWith(command: readonly string[], files: Files, more = '', ofRole = ''): string {
  const system = `export default {
    roles: { server: { command: ({ port }) => [...${JSON.stringify(command)}, port], ${ofRole} } },
    clients: 1,
    client: ({ server }) => ({ get: async () => (await fetch('http://127.0.0.1:' + server.port)).text() }),
    requests: () => () => ({ type: 'get' }),
    model: { step: (state) => [state, '42'] },
    ${more}
  }`
  const all = Object.entries({ 'a.system.mjs': system, 'server.ts': server, ...files })
  return folderWith(Object.fromEntries(all.map(([path, text]) => [`app/${path}`, text])))
}

const oneRun = 'test app/a.system.mjs --runs 1 --for 2s --no-shrink'.split(' ')
const withoutFaults = [...oneRun, '--fault', 'loss:0%@0s']

/** Only a preload that runs after the adapter sees the year of virtual time. */
const setAnswer = 'globalThis.answer = new Date().getFullYear() - 1988'

test.for<[string, Files]>([
  ['--import ./setup.ts server.ts', { 'setup.ts': `${setAnswer} as number` }],
  [
    '--import=./second.mjs -r ./first.cjs server.ts',
    { 'first.cjs': 'globalThis.answer = 6', 'second.mjs': 'globalThis.answer *= 7' },
  ],
  ['node --require=./setup server.ts', { 'setup.js': setAnswer }],
  ['tsx -r setup/config server.ts', { 'node_modules/setup/config.js': setAnswer }],
  [
    '--import=setup server.ts',
    {
      'node_modules/setup/package.json': '{ "exports": { "import": "./setup.mjs" } }',
      'node_modules/setup/setup.mjs': setAnswer,
    },
  ],
  [
    '--env-file=.env --import=./setup.mjs server.ts',
    { '.env': 'ANSWER=42', 'setup.mjs': 'globalThis.answer = process.env.ANSWER' },
  ],
  [
    'npx tsx --tsconfig other.json --import=./setup.ts server.ts',
    {
      'other.json': '{ "compilerOptions": { "paths": { "answer": ["./answer.ts"] } } }',
      'answer.ts': setAnswer,
      'setup.ts': "import 'answer'",
    },
  ],
  [
    'ANSWER=42 tsx watch main',
    { 'main.ts': "import './server'; globalThis.answer = process.env.ANSWER" },
  ],
  [
    'node --watch .',
    {
      'package.json': '{ "main": "main.mjs" }',
      'main.mjs': `${setAnswer}; await import('./server.ts')`,
    },
  ],
  [
    'ts-node --transpileOnly -O {"useDefineForClassFields":false} server.ts',
    {
      'tsconfig.json': JSON.stringify({
        compilerOptions: { target: 'es2022' },
        extends: './base/tsconfig.json',
        'ts-node': { compilerOptions: { experimentalDecorators: true } },
      }),
      'base/tsconfig.json': '{ "ts-node": { "require": ["../setup.ts"] } }',
      'setup.ts': `const set = (_: object, name: string) => void Reflect.set(globalThis, name, 42 + Object.keys(new B()).length)
        class B { field?: number }
        class A { @set answer() {} }`,
    },
  ],
  [
    'TSX_TSCONFIG_PATH=other.json tsx main.ts',
    {
      'package.json': '{ "type": "module", "answer": 42 }',
      'other.json':
        '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
      'main.ts': `import { answer } from './package.json'
        class A { @(() => {}) later!: Later }
        class Later {}
        globalThis.answer = answer
        await import(new URL('./server.js', import.meta.url).href)`,
    },
  ],
])('the command %s finds its files from the folder of the system', async ([command, files]) => {
  const result = await quorateIn(systemWith(command.split(' '), files), ...withoutFaults)
  expect(result).toMatchObject({ exitCode: 0 })
})

test('each file is compiled once, outside the hosts, even if a host computes its name', async () => {
  const folder = systemWith(['main.ts'], {
    'main.ts': `await import('./plugins/' + 'answer')
      console.log('has started the compiler:', (process as any).moduleLoadList.includes('NativeModule child_process'))
      await import('./server')`,
    'plugins/answer.ts':
      'enum Answer { Right = 42 }\nObject.assign(globalThis, { answer: Answer.Right })',
  })
  const cache = temporaryFolder()
  const restarts = ['--fault', 'kill:0@0.5s+0.1s', '--fault', 'kill:0@1s+0.1s', '--json']
  const run = () => start([...oneRun, ...restarts], { XDG_CACHE_HOME: cache }, folder).result
  const [first, second] = [await run(), await run()].map(({ stdout }) => JSON.parse(stdout))
  expect(first.verdict).toBe('held')
  expect(first.traceHash).toMatch(/^[\da-f]+$/)
  expect(second.traceHash).toBe(first.traceHash)
  const log = readFileSync(join(folder, 'store/latest/node-logs/n0.log'), 'utf8')
  expect(log.match(/(?<=has started the compiler: )\w+/g)).toEqual(['true', 'false', 'false'])
  const cached = readdirSync(join(cache, 'quorate/typescript'))
  expect(cached.filter((name) => name.endsWith('.json'))).toHaveLength(2)
})

test('default imports and import() of a URL work in a project without esModuleInterop', async () => {
  const folder = systemWith(['main.ts'], {
    'tsconfig.json': '{ "compilerOptions": { "module": "commonjs", "esModuleInterop": false } }',
    'main.ts': `import url from 'node:url'
      import * as assert from 'node:assert'
      assert(true)
      ${setAnswer}
      import(url.pathToFileURL(__dirname + '/server.ts').href)`,
  })
  expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({ exitCode: 0 })
})

test('a workload takes its types from the node without starting it', async () => {
  const files = {
    'main.ts': `import './echo.ts'\n${serve}export type Reply = object
      if (!process.cwd().includes('quorate-test-')) throw new Error('the workload has run the node')
      serve()`,
    'w.ts': `import { type Reply } from './main.ts'
      export default { requests: () => () => ({ type: 'echo', echo: 1 }), properties: { none: () => undefined } }`,
  }
  expect(await testNode(files, 'main.ts', '-w', './w.ts')).toMatchObject({ exitCode: 0 })
})

test('a test warns of the project’s files that a server looks for, unless it creates them', async () => {
  const folder = systemWith(['main.ts'], {
    '.env': 'A=1',
    'src/a.entity.ts': '',
    'data/log': '',
    'main.ts': `import './server'; import fs from 'node:fs'; ${setAnswer}
      for (const name of ['.env', 'absent', 'package.json']) fs.readFile(name, () => {})
      fs.readdir(process.cwd() + '/src/entities', () => {})
      if (!fs.existsSync('data')) setTimeout(() => fs.mkdirSync('data'), 1_000)`,
  })
  const { stdout } = await quorateIn(folder, ...withoutFaults, '--json')
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'held',
    warnings: [
      expect.stringMatching(/looked for '\.env' .* add it to the role's files/),
      expect.stringMatching(/looked for 'src' /),
    ],
  })
})

describe('the files of a role', () => {
  const files = (main: string) => ({
    'config/answer': '42',
    '.env': '',
    'main.ts': `import './server'; import fs from 'node:fs'\n${main}`,
  })

  test('are in its working directory, also after a power loss', async () => {
    const main = `fs.readFileSync('.env'); fs.writeFileSync('log', 'never synced')
      globalThis.answer = fs.readFileSync('config/' + fs.readdirSync('config')[0])`
    const folder = systemWith(['main.ts'], files(main), '', "files: ['config', './.env']")
    const { stdout } = await quorateIn(
      folder,
      ...oneRun,
      '--json',
      '--fault',
      'power-loss:0@0.5s+0.1s',
    )
    expect(JSON.parse(stdout)).toMatchObject({
      verdict: 'held',
      warnings: [],
      lostWrites: [expect.anything()],
    })
    expect(readFileSync(join(folder, 'app/config/answer'), 'utf8')).toBe('42')
  })

  test.for<[string, string, RegExp]>([
    [
      'config',
      "fs.writeFileSync('config/answer', '')",
      /was about to change .*app\/config\/answer/,
    ],
    ['config', "fs.unlinkSync('config/answer')", /was about to change .*app\/config\/answer/],
    [
      '.env',
      "fs.writeFileSync('new', ''); fs.renameSync('new', '.env')",
      /change \.env, which is one of its role's files/,
    ],
    ['absent', '', /files of server: there is no 'absent'/],
    ['config/answer', '', /name a folder such as 'config' as a whole/],
    ['.', '', /not at the top of your project/],
  ])('%s with %j is refused', async ([name, main, message]) => {
    const folder = systemWith(['main.ts'], files(main), '', `files: ['${name}']`)
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(message),
    })
    expect(readFileSync(join(folder, 'app/config/answer'), 'utf8')).toBe('42')
  })
})

test('a home folder that cannot be written only costs time', async () => {
  const folder = systemWith(['main.ts'], { 'main.ts': `${setAnswer}; import('./server')` })
  const env = { XDG_CACHE_HOME: join(folder, 'app/main.ts') }
  expect(await start(withoutFaults, env, folder).result).toMatchObject({ exitCode: 0 })
})

describe('a program that cannot be loaded gets exit code 2, the cause and the remedy', () => {
  test.for<[string, RegExp]>([
    ["import 'absent'", /Cannot find package 'absent'.*\. Check the name, and install/],
    ["require('./absent')", /Cannot find module '\.\/absent', at main\.ts(:1)?\. Check the path/],
    ["import '~/absent'", /Cannot find module '.*app\/src\/absent'.*\. Check the path/],
    ["import '@/absent'", /'@\/absent'.*\. Check the alias/],
    ["import { absent } from 'node:fs'; absent()", /export named 'absent'.*\. Check the name/],
    ['let a = (;', /could not be compiled: Expression expected, at main\.ts:1\. Correct/],
    [
      'export {}\nlet a; let a',
      /'a' has already been declared, at main\.ts:2\. Correct the syntax/,
    ],
    [
      "\nthrow new Error('PORT is not set')",
      /PORT is not set, at main\.ts:2\. Check that it starts/,
    ],
    ['', /exited with code 0 while it was starting.* has to keep running/],
    [
      "import './server'; setTimeout(() => import('abs' + 'ent'), 1_000)",
      /Cannot find package 'absent'/,
    ],
    [
      "import './server'; setTimeout(() => import('./bro' + 'ken'), 1_000)",
      /expected, at broken\.ts:1/,
    ],
    [
      "import './server'; setTimeout(() => import('./bro' + 'ken.mjs'), 1_000)",
      /Unexpected token ';', at broken\.mjs:1\. Correct the syntax/,
    ],
  ])('a server: %s', async ([main, message]) => {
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

  test('a client', async () => {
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

  test('a function of a client', async () => {
    const files = { 'main.ts': "import './server'" }
    const folder = systemWith(['main.ts'], files, "client: () => ({ get: () => import('absent') })")
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/in the client's get\(\): Cannot find package 'absent'/),
    })
  })

  test.for<[string, string, RegExp]>([
    ['main.ts', "import 'absent'", /Cannot find package 'absent'/],
    ['main.ts --real-time', "import 'absent'", /Cannot find package 'absent'/],
    ['main.ts --real-time', "throw new Error('no key')", /no key, at main\.ts:1/],
    [
      'main.ts',
      "import fs from 'node:fs'; await fs.promises.readFile('config')",
      /ENOENT.*'config'/,
    ],
    ['main.py --real-time', 'import os; os.environ["ABSENT"]', /KeyError: 'ABSENT', at main\.py:1/],
    ['main.sh', '#!/bin/sh\necho no key >&2; exit 3', /code 3 while it was starting: no key/],
    ['main.py', 'import absent', /No module named 'absent'.*\. Check the name, and install/],
    ['main.py --real-time', 'def f(:', /SyntaxError/],
  ])('--bin %s: %s', async ([bin, text, message]) => {
    const words = bin.split(' ')
    expect(await testNode({ [words[0] as string]: text }, ...words)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(message),
    })
  })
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
  test.for<[string, RegExp, ...string[]]>([
    ['await connect(); listen()', noDatabase],
    ['await retry(3); listen()', noDatabase],
    ['await retry(1); listen()', noDatabase, 'kill:0@0s+0.1s'],
    ['listen(() => connect())', noDatabase],
    ["listen(() => fetch('http://localhost:5432'))", noDatabase],
    [
      "listen((response) => { console.error('\\x1b[31m[App] ERROR [Api] \\x1b[39m' + new TypeError('no key').stack); response.destroy() })",
      /^quorate: no request succeeds.* server logged TypeError: no key\. Check the client/,
    ],
    ['await retry(Infinity); listen()', /^quorate: no request succeeds.* tried port 5432/],
    [
      "listen(); retry(2, 'db').catch(() => process.exit(1))",
      /without any request or fault, and printed nothing\. server looked up db,/,
    ],
    [
      "await sleep(7_000); throw new Error('no key')",
      /without any request or fault: Error: no key/,
    ],
    ["listen(() => fs.promises.readFile('config.json'))", /looked for 'config\.json' .* files/],
    [
      "listen(() => import('absent').catch((error) => { console.error(error); process.exit(1) }))",
      /could not load its program: .*'absent'.* install/,
    ],
    [
      "listen((response) => import('absent').catch((error) => { console.error(error); response.destroy() }))",
      /^quorate: no request succeeds.*'absent'.* install/,
    ],
  ])('%s', async ([main, message, ...faults]) => {
    const result = await testWithDatabase(main, ...faults)
    expect(result).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringMatching(message) })
  })
})

test('a final request that lacks a package gets exit code 2, although earlier requests succeeded', async () => {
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
  ["await ping(); throw new Error('QUEUE_NAME is not set')", 2, /QUEUE_NAME is not set/],
  ["await ping(); throw new Error('id 0 was given twice')", 1, /given twice/],
])('a worker beside a ready role that does %s', async ([main, exitCode, message]) => {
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
})

describe('a failure that the test has caused stays a violation', () => {
  test.for([
    "require(process.cwd() + '/state.json')",
    "require('node:module').createRequire(process.cwd() + '/')('./state.json')",
    "JSON.parse('state.json')",
  ])('a server that cannot load its own data after a restart: %s', async (load) => {
    const main = `import './server'; import fs from 'node:fs'; ${setAnswer}
      if (fs.existsSync('started')) ${load}
      fs.writeFileSync('started', '')`
    const folder = systemWith(['main.ts'], { 'main.ts': main })
    const result = await quorateIn(folder, ...oneRun, '--fault', 'kill:0@0.5s+0.1s')
    expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('state.json') })
  })

  test('a server that has logged a missing optional package', async () => {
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
  test.for<[string, string, ...string[]]>([
    ['exits after some requests', `${telemetry}; listen(() => ++count === 20 && process.exit(1))`],
    ['misses an optional file, and throws', "fs.existsSync('config.json'); listen(() => null.x)"],
    [
      'misses a folder, and loses a file of a similar name',
      "fs.existsSync('config.json'); listen(() => fs.renameSync('config.json.tmp', 'a'))",
    ],
    ['has a mistake in a timer', `${telemetry}; listen(); await sleep(1_000); null.x`],
    [
      'needs a database only after a restart',
      "if (fs.existsSync('started')) await connect(); fs.writeFileSync('started', ''); listen()",
      'kill:0@1s+0.1s',
    ],
  ])('a server that %s', async ([, main, ...faults]) => {
    expect(await testWithDatabase(main, ...faults)).toMatchObject({ exitCode: 1 })
  })

  test('a server that answers no request with some seeds', async () => {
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

  test('a server that has logged a missing package at its start, and stops serving', async () => {
    const main = `await import('absent').catch(console.error); let count = 0
      listen((response) => ++count > 3 && response.destroy())`
    const folder = systemWith(
      ['main.mjs'],
      { 'main.mjs': database + main },
      "finalRequests: [{ type: 'get' }]",
    )
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({ exitCode: 1 })
  })

  test('peers that miss their telemetry, and fail once they have met', async () => {
    const main = `${telemetry}; const port = Number(process.argv[2])
      listen(() => { throw new Error('two leaders') })
      await sleep(100); await fetch('http://127.0.0.1:' + (port ^ 1))`
    const folder = systemWith(['main.mjs'], { 'main.mjs': database + main }, '', 'count: 2')
    expect(await quorateIn(folder, ...withoutFaults)).toMatchObject({ exitCode: 1 })
  })

  test('nodes of which one fails at nearly every start', async () => {
    const main = `${serve}if (Math.random() < 0.4) throw new Error('a race'); serve()`
    const result = await testNode({ 'main.ts': main }, 'main.ts', '--nodes', '9', '--no-shrink')
    expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('a race') })
  })

  test('a server whose start fails only for some seeds', async () => {
    const main = `import './server'; ${setAnswer}; if (Math.random() < 0.2) throw new Error('a race')`
    const folder = systemWith(['main.ts'], { 'main.ts': main })
    const result = await quorateIn(folder, ...withoutFaults, '--runs', '20')
    expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('a race') })
  })
})
