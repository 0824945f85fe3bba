import { join } from 'node:path'
import { type Files, folderWith } from '@quorate/operating-system/testing/folder-with'
import { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import { expect, onTestFinished, test } from 'vitest'
import { nodeCommandOf } from './node-command.ts'

/** The command for the first file. */
function commandFor(files: Files, options: string[] = [], env = {}) {
  const folder = folderWith(files)
  const script = join(folder, Object.keys(files)[0] ?? '')
  const builds = new ProgramBuilds()
  onTestFinished(() => builds.close())
  const launch = {
    kind: 'javascript',
    interpreter: 'node',
    options,
    script,
    args: [],
    folder,
    env,
  } as const
  return nodeCommandOf(launch, { builds })
}

test.for<[string, Files, string[], boolean]>([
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
  ['a program that asks for tsx', { 'a.mjs': '' }, ['--import', 'tsx'], true],
])('whether %s gets the loader', ([, files, options, getsLoader]) => {
  expect(commandFor(files, options).args.join(' ').includes('program-preload')).toBe(getsLoader)
})

test('a syntax error in an imported file is bad input, not a failure of the node', () => {
  const files = { 'a.ts': "import { b } from './b'", 'b.ts': '\nexport const b = (;' }
  expect(() => commandFor(files)).toThrow(/b\.ts could not be compiled: .*, at b\.ts:2\. Correct/)
})

test('NODE_OPTIONS keeps all but the preloads that only the project can resolve', () => {
  const NODE_OPTIONS = '--import tsx -r "/my yarn/.pnp.cjs" --no-warnings --import=./setup.mjs'
  const { args, env } = commandFor({ 'a.ts': '' }, [], { NODE_OPTIONS })
  expect(env?.NODE_OPTIONS).toBe('"--require=/my yarn/.pnp.cjs" "--no-warnings"')
  expect(args).toContain('--import=./setup.mjs')
})
