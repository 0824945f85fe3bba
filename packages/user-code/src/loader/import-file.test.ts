import { join } from 'node:path'
import { folderWith } from '@quorate/operating-system/testing/folder-with'
import { expect, test } from 'vitest'
import { importFile } from './import-file.ts'

test.for(['commonjs', 'module'])('both formats load in a project of type %s', async (type) => {
  const folder = folderWith({
    'package.json': JSON.stringify({ type }),
    'a.ts': "import { B, T } from './b'\nimport c from './c.js'\nexport default [B.One as T, c]",
    'b.ts': 'export enum B { One = 1 }\nexport type T = number',
    'c.js': "module.exports = require('./d').d",
    'd.ts': 'export const d: number = 2',
  })
  expect((await importFile(join(folder, 'a.ts'))).default).toEqual([1, 2])
})

test.for([
  ['b.ts', 'export {}\nlet a\nlet a', "Identifier 'a' has already been declared, at b.ts:3"],
  ['b.ts', 'export const url = import.meta.url\nclass A { #a; #a }', ', at b.ts:2'],
  ['b.js', 'export {}\nlet a = (;', ', at b.js:2'],
] as const)('a syntax error in an import names its line: %s %j', async ([name, text, message]) => {
  const folder = folderWith({ 'a.ts': "import './b'", [name]: text })
  await expect(importFile(join(folder, 'a.ts'))).rejects.toThrow(message)
})
