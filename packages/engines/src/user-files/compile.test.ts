import { expect, test } from 'vitest'
import { compile } from './compile.ts'

test.for([
  ['a.ts', 'export const a: number = 1', 'module'],
  ['a.ts', 'const a: number = require("b")', 'commonjs'],
  ['a.js', 'import "b"', 'module'],
  ['a.js', 'await 1', 'module'],
  ['a.js', '#!/usr/bin/env node\nmodule.exports = "export default 1"', 'commonjs'],
  ['a.mts', 'const a = 1', 'module'],
] as const)('%s with %j is %s', ([path, text, format]) => {
  expect(compile(path, text).format).toBe(format)
})

test('every statement stays on its line', () => {
  const text =
    'import { T } from "t"\nenum E {\n  A,\n}\ninterface I {\n  a: T\n}\nexport const last = E.A'
  expect(compile('a.ts', text).code.split('\n')[7]).toBe('export const last = E.A')
})

test('a syntax error names the file and the line', () => {
  expect(() => compile('/my/a.ts', '\nconst const a = 1')).toThrow(/, at a\.ts:2$/)
})

test('a namespace with code is refused, since it would be dropped', () => {
  expect(() => compile('a.ts', '\nexport namespace N {\n  export const a = 1\n}')).toThrow(
    'a namespace may contain only types: move its code to a module, at a.ts:2',
  )
})

test.for([
  'namespace N {\n  // A comment.\n  export type T = 1\n  export interface I { a: 1 }\n}',
  'declare namespace N {\n  const a: 1\n}',
  'declare global {\n  namespace NodeJS {\n    const a: 1\n  }\n}',
  'const text = `\nnamespace N {\n`',
])('%j has no namespace with code', (text) => {
  expect(compile('a.ts', `${text}\nexport const b = 1`).code).toContain('export const b = 1')
})
