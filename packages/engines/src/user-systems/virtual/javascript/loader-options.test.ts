import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../../testing/temporary-folder.ts'
import { loaderOptions } from './loader-options.ts'

test.for<[string, Record<string, string>, string[], boolean]>([
  ['TypeScript', { 'a.ts': '' }, [], true],
  ['a script whose format depends on package.json', { 'a.js': '' }, [], true],
  ['an import without an extension', { 'a.mjs': "import './b'", 'b.mjs': '' }, [], true],
  [
    'an indirect import of TypeScript',
    { 'a.cjs': "require('./b.cjs')", 'b.cjs': "require('./c.ts')", 'c.ts': '' },
    [],
    true,
  ],
  [
    'modules that import each other',
    { 'a.mjs': "import './b.mjs'", 'b.mjs': "import './a.mjs'" },
    [],
    false,
  ],
  ['a program with its own loader', { 'a.ts': '' }, ['--import', 'tsx'], false],
])('whether %s gets the loader', ([, files, options, getsLoader]) => {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const script = join(folder, Object.keys(files)[0] ?? '')
  const launch = {
    kind: 'javascript',
    interpreter: 'node',
    options,
    script,
    args: [],
    env: {},
  } as const
  expect(loaderOptions(launch).includes('--import')).toBe(getsLoader)
})

test('a syntax error in an imported file is bad input, not a failure of the node', () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'a.ts'), "import { b } from './b'")
  writeFileSync(join(folder, 'b.ts'), '\nexport const b = (;')
  const script = join(folder, 'a.ts')
  const launch = {
    kind: 'javascript',
    interpreter: 'node',
    options: [],
    script,
    args: [],
    env: {},
  } as const
  expect(() => loaderOptions(launch)).toThrow(/a\.ts could not be compiled: .*, at b\.ts:2$/)
})
