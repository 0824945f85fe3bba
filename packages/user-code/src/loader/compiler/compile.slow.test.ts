import { readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { type Files, folderWith } from '@quorate/operating-system/testing/folder-with'
import { describe, expect, test } from 'vitest'
import type { BuildRequest } from '../build-types.ts'
import { compile } from './compile.ts'
import { changedInput, Inputs } from './inputs.ts'

/** Compiles the first file. */
function built(files: Files, request: Partial<BuildRequest> = {}) {
  const folder = realpathSync(folderWith(files))
  const entry = join(folder, Object.keys(files)[0] ?? '')
  const inputs = new Inputs()
  const build = compile({ entry, unusedImports: 'node', ...request }, inputs)
  const formats = Object.entries(build.files).map(([path, { format }]) => [
    relative(folder, path),
    format,
  ])
  return {
    ...build,
    folder,
    inputs,
    first: build.files[entry]!,
    formats: Object.fromEntries(formats),
  }
}

const tsconfig = (compilerOptions: object) => ({
  'tsconfig.json': JSON.stringify({ compilerOptions }),
})
const commonJs = tsconfig({ module: 'commonjs' })
const modulePackage = { 'package.json': '{ "type": "module" }' }

describe('the module format', () => {
  test.for<[string, string, Files, string]>([
    ['an export', 'export const a: number = 1', {}, 'module'],
    ['a script', 'const a: number = require("b")', {}, 'commonjs'],
    ['a script in a package of modules', 'module.exports = 1', modulePackage, 'commonjs'],
    [
      'an import beside require.main',
      'import "fs"; if (require.main === module) {}',
      {},
      'commonjs',
    ],
    [
      'a require of its own',
      'import { createRequire as make } from "module"; const require = make(""); require("a")',
      {},
      'module',
    ],
    [
      'a script within try',
      'try { require("b") } catch {}; import type { A } from "a"',
      {},
      'commonjs',
    ],
    ['a member called module', 'export const a = { module: 1 }.module', {}, 'module'],
    ['an export in a project of CommonJS', 'export const a = 1', commonJs, 'commonjs'],
    [
      'a project that tsc only checks',
      'export const a = 1',
      tsconfig({ module: 'nodenext', noEmit: true }),
      'module',
    ],
    [
      'such a project with tsx',
      'export const a = 1',
      { ...tsconfig({ module: 'nodenext', noEmit: true }), 'node_modules/tsx/package.json': '{}' },
      'commonjs',
    ],
    ['top-level await in such a project', 'export const a = await (1)', commonJs, 'module'],
    ['import.meta in such a project', 'export const a = import.meta.url', commonJs, 'module'],
    [
      'the project of npm init and tsc --init',
      'export const a = 1',
      tsconfig({ module: 'nodenext', verbatimModuleSyntax: true }),
      'module',
    ],
  ])('of %s', ([, text, more, format]) => {
    expect(built({ 'a.ts': text, ...more }).first.format).toBe(format)
  })

  test('is the same for all files if one of them cannot be CommonJS', () => {
    const files = {
      'a.ts': 'import "./b"; import "./c"',
      'b.ts': 'await 1; export {}',
      'c.ts': 'export const c = 1',
    }
    expect(built({ ...files, ...commonJs }).formats).toEqual({
      'a.ts': 'module',
      'b.ts': 'module',
      'c.ts': 'module',
    })
  })

  test('stays that of an ES module for a package that refuses require', () => {
    const onlyImport = {
      'node_modules/p/package.json': '{ "exports": { "import": "./p.mjs" } }',
      'node_modules/p/p.mjs': '',
    }
    expect(built({ 'a.ts': 'import "p"', ...onlyImport, ...commonJs }).first.format).toBe('module')
  })

  test.for(['export let b = 1', 'let b = 1; export { b }', 'export * from "./c"'])(
    'stays that of an ES module for a variable that JavaScript imports: %s',
    (text) => {
      const files = {
        'a.mjs': 'import { b } from "./b.ts"',
        'b.ts': text,
        'c.ts': 'export let b = 1',
      }
      expect(built({ ...files, ...commonJs }).formats['b.ts']).toBe('module')
    },
  )

  test('follows package.json alone for tsx', () => {
    const files = { 'a.ts': 'export const a = 1', ...tsconfig({ module: 'esnext' }) }
    expect(built(files, { runner: 'tsx' }).first.format).toBe('commonjs')
  })
})

describe('an import of only types', () => {
  const types = { 'b.ts': 'export interface B {}\nexport const value = 1' }

  test.for<[string, Files, boolean]>([
    ['import { type B } from "./b.ts"', {}, true],
    ['import { value } from "./b.ts"', commonJs, true],
    ['export { type B } from "./b.ts"', {}, true],
    ['import { type B } from "./b"', tsconfig({ verbatimModuleSyntax: true }), true],
    ['import type { B } from "./b.ts"', {}, false],
    // Node.js cannot run these, and `tsc` drops them.
    ['import { B } from "./b.ts"', {}, false],
    ['import { value } from "./b.ts"; enum E {}', {}, false],
    ['import { value } from "./b.ts"; import "./c"', { 'c.ts': '' }, false],
    ['import { type B } from "./b"', {}, false],
    ['import { type B } from "./b.js"', {}, false],
    ['import { type B } from "./b.ts"', tsconfig({ rewriteRelativeImportExtensions: true }), false],
  ])('%s with %j runs its module: %s', ([text, more, isKept]) => {
    expect(built({ 'a.ts': text, ...types, ...more }).first.code?.includes('./b')).toBe(isKept)
  })

  test('follows the project in a server that a system imports later', () => {
    const { files, folder } = built(
      {
        'a.ts': 'export const start = () => import("./server")',
        'server.ts': 'import { type B } from "./b"',
        ...types,
        ...tsconfig({ verbatimModuleSyntax: true }),
      },
      { unusedImports: 'drop' },
    )
    expect(files[join(folder, 'server.ts')]?.code).toContain('./b')
  })

  test('never runs the module for a system, which often takes its types from a server', () => {
    const files = {
      'a.ts': 'import { type B } from "./b.ts"',
      ...types,
      ...tsconfig({ verbatimModuleSyntax: true }),
    }
    expect(built(files, { unusedImports: 'drop' }).first.code).not.toContain('./b')
  })
})

test('a syntax error names the file and the line', () => {
  expect(built({ 'a.ts': '\nconst const a = 1' }).first.error).toMatch(/, at a\.ts:2$/)
})

test.for([
  ['{ "extends": "@tsconfig/absent" }', "File '@tsconfig/absent' not found"],
  ['{ "compilerOptions": ', 'expected'],
])('the tsconfig.json %s gets a warning', ([text = '', cause]) => {
  const { warnings, first } = built({ 'a.ts': 'export const a = 1', 'tsconfig.json': text })
  expect(warnings).toEqual([expect.stringContaining(cause as string)])
  expect(first.code).toContain('a = 1')
})

test('an option of a later TypeScript gets no warning', () => {
  expect(built({ 'a.ts': '', ...tsconfig({ target: 'es2040', later: true }) }).warnings).toEqual([])
})

test.for<[string, object, boolean]>([
  ['debug.ts', { baseUrl: '.' }, true],
  ['debug.js', { baseUrl: '.' }, false],
  ['debug.js', { paths: { debug: ['./debug.js'] } }, true],
])('whether %s replaces a package with %j: %s', ([name, options, isReplaced]) => {
  const files = { 'a.ts': 'import "debug"', [name]: '', 'node_modules/debug/index.js': '' }
  expect('debug' in built({ ...files, ...tsconfig(options) }).first.imports).toBe(isReplaced)
})

test('a project with TypeScript 4 gets the defaults of that version', () => {
  const { first } = built({
    'a.ts': 'import * as express from "express"; express()',
    'tsconfig.json': '{}',
    'node_modules/typescript/package.json': '{ "version": "4.9.5" }',
  })
  expect(first.code).toContain('const express = require("express")')
})

test('the source is preferred to an outdated output beside it', () => {
  const { first, folder } = built({
    'a.ts': 'import "./b.js"',
    'b.ts': '',
    'b.js': '',
    ...commonJs,
  })
  expect(first.imports).toEqual({ './b.js': join(folder, 'b.ts') })
})

test.for([
  ['an imported file', 'b.ts', 'export const enum B { One = 2 }'],
  ['the base of tsconfig.json', 'base.json', '{ "compilerOptions": { "target": "es5" } }'],
  ['a new package.json', 'package.json', '{ "type": "module" }'],
  ['a new declaration file', 'globals.d.ts', 'declare const enum C { One }'],
])('a build is outdated by %s', ([, name = '', text = '']) => {
  const { folder, inputs } = built({
    'a.ts': 'import { B } from "./b"; export default B.One',
    'b.ts': 'export const enum B { One = 1 }',
    'tsconfig.json': '{ "extends": "./base.json" }',
    'base.json': '{}',
  })
  writeFileSync(join(folder, 'notes.txt'), readFileSync(join(folder, 'a.ts')))
  expect(changedInput(inputs.recorded)).toBeUndefined()
  writeFileSync(join(folder, name), text)
  expect(changedInput(inputs.recorded)).toContain(folder)
})

test('a build from the source of a package is outdated once the package is built', () => {
  const exports = { source: './src/index.ts', default: './dist/index.js' }
  const { first, folder, inputs } = built({
    'main.ts': "import 'log'",
    ...tsconfig({ module: 'nodenext', customConditions: ['source'] }),
    'node_modules/log/package.json': JSON.stringify({ exports }),
    'node_modules/log/src/index.ts': '',
    'node_modules/log/dist/README.md': '',
  })
  expect(first.imports).toEqual({ log: join(folder, 'node_modules/log/src/index.ts') })
  const output = join(folder, 'node_modules/log/dist/index.js')
  writeFileSync(output, '')
  expect(changedInput(inputs.recorded)).toBe(output)
})

describe('the encoding', () => {
  const latin1 = (text: string) => Buffer.from(`${text}\n// é`, 'latin1')

  test('of a source file may be UTF-16 with a byte order mark', () => {
    const wide = () => Buffer.from("\ufeffexport const a: string = 'é'", 'utf16le')
    for (const content of [wide(), wide().swap16()])
      expect(built({ 'a.ts': content }).first.code).toContain("'é'")
  })

  test.for<[string, Files]>([
    ['a.ts', { 'a.ts': Buffer.from('export {}', 'utf16le') }],
    ['b.ts', { 'a.ts': 'import "./b"', 'b.ts': latin1('export {}') }],
    ['tsconfig.json', { 'a.ts': '', 'tsconfig.json': latin1('{}') }],
    [
      'base.json',
      { 'a.ts': '', 'tsconfig.json': '{ "extends": "./base.json" }', 'base.json': latin1('{}') },
    ],
    ['globals.d.ts', { 'a.ts': '', ...commonJs, 'globals.d.ts': latin1('') }],
  ])('of %s is refused if it is another one', ([name, files]) => {
    expect(() => built(files)).toThrow(`${name} is not UTF-8 text: save it as UTF-8`)
  })

  test('of JavaScript and of installed packages is left to Node.js', () => {
    const { first } = built({
      'a.cts': 'export * from "old"; export * from "./b.cjs"',
      'b.cjs': latin1('exports.own = 1'),
      'node_modules/old/index.js': latin1('exports.installed = 1'),
    })
    expect(first.exportNames).toEqual(expect.arrayContaining(['own', 'installed']))
  })
})

test('ts-node without a tsconfig.json has no native class fields', () => {
  const files = { 'main.ts': 'export class A { size = 1 }' }
  expect(built(files).first.code).not.toContain('this.size')
  expect(built(files, { runner: 'ts-node', unusedImports: 'tsc' }).first.code).toContain(
    'this.size = 1',
  )
})
