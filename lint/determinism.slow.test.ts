import { execFile } from 'node:child_process'
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { describe, expect, test } from 'vitest'

const inSimulator = 'packages/simulator/src/simulation'
const inProtocol = 'packages/protocols/src/planted'

/** A file with one planted violation: its folder, its source, and the rule that must detect it. */
type Planted = { title: string; folder: string; source: string; rule: string | undefined }

const planted: Planted[] = []
const plant = (folder: string, title: string, source: string, rule?: string) =>
  planted.push({ title, folder, source, rule })

const restrictedGlobal = 'eslint(no-restricted-globals)'
plant(
  inSimulator,
  'portable code may not read the clock',
  'export const t = () => Date.now()',
  restrictedGlobal,
)
plant(inSimulator, 'nor make a Date', 'export const t = () => new Date()', restrictedGlobal)
plant(inSimulator, 'nor set a timer', 'setTimeout(() => 1, 1)', restrictedGlobal)
plant(inSimulator, 'nor print', "console.log('x')", restrictedGlobal)
plant(inSimulator, 'nor measure itself', 'export const t = performance.now()', restrictedGlobal)
plant(inSimulator, 'nor reach for globalThis', 'export const g = globalThis', restrictedGlobal)

const restrictedProperty = 'eslint(no-restricted-properties)'
plant(
  inSimulator,
  'nor ask the locale',
  "export const c = 'a'.localeCompare('b')",
  restrictedProperty,
)

const restrictedImport = 'eslint(no-restricted-imports)'
plant(
  inSimulator,
  'nor import from Node.js',
  "export { readFile } from 'node:fs'",
  restrictedImport,
)
plant(inSimulator, 'nor import a package', "export { parse } from 'yaml'", restrictedImport)
plant(
  inSimulator,
  'a host may not import a protocol',
  "import '@quorate/protocols'",
  restrictedImport,
)

const notADependency = 'packages(only-dependencies)'
plant(inSimulator, 'nor a package above it', "export * from '@quorate/cluster'", notADependency)
plant(
  inSimulator,
  'nor reach one by a path',
  "import '../../../cluster/src/index.ts'",
  notADependency,
)
plant(
  inSimulator,
  'nor code that is not portable',
  "import '@quorate/user-code/threads/deferred'",
  notADependency,
)
plant(inSimulator, 'nor import the library', "import 'quorate/engines'", notADependency)
plant(
  'packages/cluster/src',
  'the cluster may not import the lab',
  "export * from '@quorate/lab'",
  notADependency,
)
plant(
  'packages/lab/src',
  'the lab may not import the cluster',
  "export * from '@quorate/cluster'",
  notADependency,
)
plant(
  inProtocol,
  'a protocol may not import a host, which only its tests depend on',
  "export * from '@quorate/simulator/simulation'",
  notADependency,
)
plant(
  inProtocol,
  'nor a type of one',
  "export type { Bounds } from '@quorate/model-checker'",
  notADependency,
)
plant(
  inProtocol,
  'nor name such a type in place',
  "export type Bounds = import('@quorate/model-checker').Bounds",
  notADependency,
)
plant(
  inSimulator,
  'a host may import the contract',
  "export { toHex } from '@quorate/protocol-api'",
)

plant(
  'scripts',
  'a script may not import the bundle',
  "import 'quorate/protocols'",
  restrictedImport,
)

const upwards = 'layers(only-from-below)'
plant(inSimulator, 'a folder may not import a higher layer', "import '../run/run.ts'", upwards)
plant(
  'packages/simulator/src/attic',
  'a new folder needs a layer',
  "export * from '../simulation/index.ts'",
  upwards,
)
plant(
  `${inSimulator}/testing`,
  'tests may import from every layer',
  "export { run } from '../../run/run.ts'",
)

const exactMath = 'quorate(exact-math-only)'
plant(
  inSimulator,
  'portable code may not use Math.random',
  'export const r = Math.random()',
  exactMath,
)
plant(inSimulator, 'nor Math.log', 'export const l = (x: number) => Math.log(x)', exactMath)
plant(inSimulator, 'nor Math["sin"]', "export const s = Math['sin'](1)", exactMath)
plant(
  inSimulator,
  'nor Math by another name',
  'const M = Math\nexport const c = M.cos(1)',
  exactMath,
)
plant(
  inSimulator,
  'nor Math taken apart',
  'const { tan } = Math\nexport const t = tan(1)',
  exactMath,
)
plant(inSimulator, 'nor a power', 'export const p = (x: number) => x ** 0.5', exactMath)
plant(inSimulator, 'nor a power in place', 'export let p = 2\np **= 3', exactMath)

const plainState = 'quorate(plain-state)'
plant(
  inProtocol,
  'a protocol may not have a module variable',
  'let n = 0\nexport const f = () => ++n',
  plainState,
)
plant(inProtocol, 'nor export one', 'export let n = 0\nexport const f = () => ++n', plainState)
plant(
  inProtocol,
  'nor a module-level container to fill',
  'const seen = new Map()\nexport { seen }',
  plainState,
)
plant(inProtocol, 'nor export one', 'export const seen: number[] = []', plainState)
plant(inProtocol, 'nor a static field', 'export class A { static count = 0; n = 1 }', plainState)
plant(
  inProtocol,
  'nor a #private member',
  'export class A { #n = 1; m() { return this.#n } }',
  plainState,
)
plant(
  inProtocol,
  'nor be asynchronous',
  'export const f = async () => await Promise.resolve(1)',
  plainState,
)

plant(
  'packages/cluster/src',
  'a promise may not float',
  'async function f() {}\nexport const g = () => { f() }',
  'typescript(no-floating-promises)',
)

plant(
  'packages/protocols/src/sound',
  'what is deterministic is left alone',
  `
  export const names = ['a', 'b'] as const
  export const known: ReadonlySet<string> = new Set(names)
  export const half = (bits: number) => Math.floor(2 ** bits / Math.PI)
  export class Counter {
    static readonly limit = 3
    count = 0
    next(self: number) { return self + this.count++ }
  }`,
)
plant(
  'packages/cluster/src',
  'a host may use the clock',
  'export const t = () => Date.now() + Math.random()',
)

const longList = 'long-lists(no-spread)'
const withList = (source: string) => `export const f = (list: number[]) => ${source}`
plant(inSimulator, 'the greatest of a long list', withList('Math.max(0, ...list)'), longList)
plant('packages/cli/src', 'what is added to a list', withList('[0].push(...list)'), longList)
plant(inSimulator, 'text of many units', withList('String.fromCharCode(...list)'), longList)
plant(inSimulator, 'a new list may hold a list', withList('[Math.max(1, 2), ...list]'))
plant('packages/cli/src/testing', 'tests know their lists', withList('Math.max(...list)'))

const withVerdict = (source: string) => `export const f = (v?: string) => ${source}`
for (const source of [
  "'held'",
  "({ verdict: 'held' as const })",
  "{ return 'held' }",
  "v ? v : ('held')",
  "v ?? 'held'",
  "{ const w = 'held'; return w }",
  "{ v = 'held'; return v }",
  "(w = 'held') => w",
  "class { verdict = 'held' }",
])
  plant(inSimulator, `${source} produces a verdict`, withVerdict(source), 'verdicts(no-held)')
for (const source of ["v === 'held'", "v as 'held'", "['held'].indexOf('held')", "({ 'held': v })"])
  plant(inSimulator, `${source} produces no verdict`, withVerdict(source))
plant('packages/cli/src/testing', 'a test may expect held', withVerdict("'held'"))

const withError = (source: string) =>
  `export const f = (error: Error, reason: string, word: string) => ${source}`
for (const source of [
  '/no leader/.test(error.message)',
  "/(\\d+)/.exec(error.stack ?? '')",
  "error.message.includes('no leader')",
  'error.message.toLowerCase().startsWith(word)',
  "String(error).endsWith('leader')",
  "reason.replace(/^.*, because /, '')",
  "reason.split(' because ')",
  "error.message === 'stopped'",
  "['stopped'].includes(error.message)",
  "'no leader' !== reason",
  "{ switch (reason) { case 'no leader': return 1 } }",
  "{ const { message: said } = error; return said.includes('leader') }",
  "{ const [first = ''] = error.message.split('\\n'); return /leader/.test(first) }",
])
  plant(
    inSimulator,
    `${source} matches an error's text`,
    withError(source),
    'error-text(no-matching)',
  )
for (const source of [
  'error.message === word',
  "reason === 'removed' || error.message === ''",
  "error.message.split('\\n')[0]?.replace(/\\s+/g, ' ')",
  '/[.?]$/.test(reason)',
  "word.startsWith('no leader')",
  "\n// oxlint-disable-next-line error-text/no-matching -- advice\nreason.includes('SSL')",
])
  plant(inSimulator, `${source.trim()} depends on no wording of ours`, withError(source))
plant('packages/cli/src/testing', 'a test may match a text', withError("reason.includes('a')"))

describe('the linter', () => {
  /** The rules that each planted file breaks, found with this repository's own configuration. */
  const findings = lintPlanted()

  test.each(planted.map((file, index) => ({ ...file, index })))(
    '$title',
    async ({ rule, index }) => {
      const rules = (await findings).get(index) ?? []
      if (rule === undefined) expect(rules).toEqual([])
      else expect(rules).toContain(rule)
    },
  )
})

async function lintPlanted(): Promise<Map<number, string[]>> {
  const repository = fileURLToPath(new URL('..', import.meta.url))
  const copy = mkdtempSync(join(tmpdir(), 'quorate-lint-'))
  try {
    cpSync(join(repository, 'lint'), join(copy, 'lint'), { recursive: true })
    const settings = [
      'oxlint.config.ts',
      'tsconfig.portable.json',
      'package.json',
      'packages/*/{package,layers}.json',
    ]
    for (const file of globSync(settings, { cwd: repository }))
      cpSync(join(repository, file), join(copy, file))
    symlinkSync(join(repository, 'node_modules'), join(copy, 'node_modules'), 'dir')
    for (const [index, { folder, source }] of planted.entries()) {
      const file = join(copy, folder, `planted-${index}.ts`)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, source)
    }
    const oxlint = join(repository, 'node_modules/oxlint/bin/oxlint')
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [oxlint, '--format', 'json', 'packages', 'scripts'],
      { cwd: copy },
    ).catch((failure: { stdout: string }) => failure)
    const { diagnostics } = JSON.parse(stdout) as {
      diagnostics: { code: string; filename: string }[]
    }
    return diagnostics.reduce((found, { code, filename }) => {
      const index = Number(/planted-(\d+)\.ts$/.exec(filename)?.[1])
      return found.set(index, [...(found.get(index) ?? []), code])
    }, new Map<number, string[]>())
  } finally {
    rmSync(copy, { recursive: true, force: true })
  }
}
