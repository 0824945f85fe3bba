// How `quorate test` loads a Node.js program. tests/typescript-projects compares the language itself with `tsc`.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Files } from '@quorate/operating-system/testing/folder-with'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import {
  oneRun,
  serve,
  setAnswer,
  systemWith,
  testNode,
  withoutFaults,
} from './testing/small-programs.ts'

describe('a node that held with release 0.5', () => {
  test('needs the side effects of an import of a type', { tags: 'long' }, async () => {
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

  const nodes: ['ci' | 'long', string, string, Files, ...string[]][] = [
    [
      'ci',
      'follows --conditions',
      fromStore,
      {
        ...stores,
        ...withImports({ production: { 'module-sync': './real.ts' }, default: './mock.ts' }),
      },
      '--conditions=production',
    ],
    [
      'long',
      'does not follow customConditions',
      fromStore,
      {
        ...stores,
        ...withImports({ test: './mock.ts', default: './real.ts' }, { customConditions: ['test'] }),
      },
    ],
    [
      'ci',
      'has the condition require',
      `import './echo.ts'; import { suffix } from './store.cts'\n${echoes('echo + suffix')}`,
      {
        ...stores,
        'store.cts': "exports.suffix = require('#store').suffix",
        ...withImports({ import: './mock.ts', require: './real.ts' }),
      },
    ],
    [
      'ci',
      'has native class fields',
      `class A { suffix? = '!' }\nclass B extends A { suffix?: string }\n${echoes("echo + (new B().suffix ?? '')")}`,
      project({ type: 'module' }, { module: 'nodenext', target: 'es2020', noEmit: true }),
    ],
    [
      'ci',
      'sees the updates of a module that tries an optional require',
      `import { last, set } from './state.ts'; await 0\n${echoes('(set(echo), last)')}`,
      {
        ...project({}, { module: 'nodenext', noEmit: true }),
        'state.ts':
          "try { require('absent') } catch {}\nexport let last; export const set = (one) => { last = one }",
      },
    ],
    [
      'long',
      'imports a package with top-level await',
      `import { suffix } from 'later'\n${echoes('echo + suffix')}`,
      {
        ...project({}, { module: 'nodenext' }),
        'node_modules/later/package.json': '{ "type": "module", "exports": "./index.js" }',
        'node_modules/later/index.js': "export const suffix = await ''",
      },
    ],
    [
      'long',
      'has a constant called exports',
      `const exports = ''\n${echoes('echo + exports')}`,
      project({}, { module: 'commonjs' }),
    ],
    [
      'long',
      'runs the import of a type beside an enum',
      `import { type Echo } from './echo.ts'\n${serve}enum Kind { Echo }\nserve()`,
      {},
      '--experimental-transform-types',
    ],
  ]
  for (const [tier, name, main, files, ...options] of nodes) {
    test(name, longUnless(tier === 'ci'), async () => {
      const result = await testNode(
        { ...files, 'main.ts': main },
        'node',
        '--',
        ...options,
        'main.ts',
      )
      expect(result).toMatchObject({ exitCode: 0 })
    })
  }
})

for (const bin of [
  'tsx -- main.ts',
  'node -- --import tsx main.ts',
  'node -- -r ./echo main.ts',
  'main.ts --real-time',
]) {
  test(
    `--bin ${bin} runs a node with a decorator`,
    longUnless(/--import|--real-time/.test(bin)),
    async () => {
      const main = `${serve}const handler = (method: any, { name }: any) => void (handlers[name] = method)
      class Node { @handler echo({ echo }: any) { return { echo } } }
      serve()`
      const { exitCode, stdout } = await testNode({ 'main.ts': main }, ...bin.split(' '))
      expect(stdout).toContain(bin.includes('real') ? 'in real time' : 'in virtual time')
      expect(exitCode).toBe(0)
    },
  )
}

// The commands in CI have each launcher, and each option that names a file.
const commands: ['ci' | 'long', string, Files][] = [
  ['long', '--import ./setup.ts server.ts', { 'setup.ts': `${setAnswer} as number` }],
  [
    'ci',
    '--import=./second.mjs -r ./first.cjs server.ts',
    { 'first.cjs': 'globalThis.answer = 6', 'second.mjs': 'globalThis.answer *= 7' },
  ],
  ['long', 'node --require=./setup server.ts', { 'setup.js': setAnswer }],
  ['long', 'tsx -r setup/config server.ts', { 'node_modules/setup/config.js': setAnswer }],
  [
    'long',
    '--import=setup server.ts',
    {
      'node_modules/setup/package.json': '{ "exports": { "import": "./setup.mjs" } }',
      'node_modules/setup/setup.mjs': setAnswer,
    },
  ],
  [
    'ci',
    '--env-file=.env --import=./setup.mjs server.ts',
    { '.env': 'ANSWER=42', 'setup.mjs': 'globalThis.answer = process.env.ANSWER' },
  ],
  [
    'ci',
    'npx tsx --tsconfig other.json --import=./setup.ts server.ts',
    {
      'other.json': '{ "compilerOptions": { "paths": { "answer": ["./answer.ts"] } } }',
      'answer.ts': setAnswer,
      'setup.ts': "import 'answer'",
    },
  ],
  [
    'ci',
    'ANSWER=42 tsx watch main',
    { 'main.ts': "import './server'; globalThis.answer = process.env.ANSWER" },
  ],
  [
    'long',
    'node --watch .',
    {
      'package.json': '{ "main": "main.mjs" }',
      'main.mjs': `${setAnswer}; await import('./server.ts')`,
    },
  ],
  [
    'ci',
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
    'long',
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
]
for (const [tier, command, files] of commands) {
  test(
    `the command ${command} finds its files from the folder of the system`,
    longUnless(tier === 'ci'),
    async () => {
      const result = await quorateIn(systemWith(command.split(' '), files), ...withoutFaults)
      expect(result).toMatchObject({ exitCode: 0 })
    },
  )
}

test('each file is compiled once, outside the hosts, even if a host computes its name', {
  tags: 'long',
}, async () => {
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

test('default imports and import() of a URL work in a project without esModuleInterop', {
  tags: 'long',
}, async () => {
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

test('a home folder that cannot be written only costs time', async () => {
  const folder = systemWith(['main.ts'], { 'main.ts': `${setAnswer}; import('./server')` })
  const env = { XDG_CACHE_HOME: join(folder, 'app/main.ts') }
  expect(await start(withoutFaults, env, folder).result).toMatchObject({ exitCode: 0 })
})
