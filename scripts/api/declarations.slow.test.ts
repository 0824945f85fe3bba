import { spawnSync } from 'node:child_process'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { writeDeclarations } from '../declarations.js'
import { entryPoints } from '../entry-points.js'

const root = join(import.meta.dirname, '../..')
const project = mkdtempSync(join(tmpdir(), 'quorate-declared-'))
const installed = join(project, 'node_modules/quorate')
const types = join(installed, 'packages/cli/bundle/types')

beforeAll(() => {
  writeDeclarations(types)
  cpSync(join(root, 'package.json'), join(installed, 'package.json'))
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }')
})

afterAll(() => rmSync(project, { recursive: true }))

/** The errors of `tsc`, which also checks the library's own declarations. */
function errorsIn(files: readonly string[]): string {
  const flags = [
    ...'--strict --module nodenext --target es2024 --allowImportingTsExtensions'.split(' '),
    ...'--declaration --emitDeclarationOnly --outDir out --types node --typeRoots'.split(' '),
    join(root, 'node_modules/@types'),
  ]
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const { stdout, stderr } = spawnSync(process.execPath, [tsc, ...flags, ...files], {
    cwd: project,
    encoding: 'utf8',
  })
  return stdout + stderr
}

test('the published declarations have no internal members', () => {
  const files = globSync('**/*.d.ts', { cwd: types })
  const isMarked = (file: string) => readFileSync(join(types, file), 'utf8').includes('@internal')
  expect(files.length).toBeGreaterThan(entryPoints.length)
  expect(files.filter(isMarked)).toEqual([])
})

// If a declaration refers to an internal member, mark that declaration as internal too.
test('the published declarations compile without the internal members', () => {
  const imports = entryPoints.map(({ specifier }) => `import '${specifier}'\n`)
  writeFileSync(join(project, 'imports.ts'), imports.join(''))
  expect(errorsIn(['imports.ts'])).toBe('')
})

// To write a declaration, tsc must name the inferred types, such as the class that `machine` returns. It can name only
// those that an entry point exports.
test('a project that emits declarations can have the examples and the exercises', () => {
  const folders = ['chains', 'job-queue', 'protocols'].map((name) => `examples/${name}`)
  folders.push('packages/cli/src/exercises/exercise-templates')
  for (const folder of folders)
    cpSync(join(root, folder), join(project, folder), { recursive: true })
  expect(errorsIn(globSync('{examples,packages}/**/*.ts', { cwd: project }))).toBe('')
})

test('a project that emits declarations can export classes that it derives', () => {
  const source = `import { machine, natural, protocolNamed, struct, type Type, union } from 'quorate'
    export const RaftNode = protocolNamed('raft')!.node
    export const variantOf = (name: string) => class extends protocolNamed(name)!.node {}
    export const versioned = <T>(value: Type<T>) => struct({ version: natural, value })
    const empty = { message: union({}), record: union({}), command: union({}) }
    export const withQuorum = (size: number) =>
      class extends machine({ ...empty, state: { votes: natural }, timers: [], parameters: {} }) {
        hasQuorum() {
          return this.votes >= size
        }
      }`
  writeFileSync(join(project, 'derived.ts'), source)
  expect(errorsIn(['derived.ts'])).toBe('')
})
