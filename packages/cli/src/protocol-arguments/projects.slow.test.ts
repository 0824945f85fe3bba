// How `run` and `check` load a protocol that is part of a TypeScript project.

import { execFile } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Files, folderWith } from '@quorate/operating-system/testing/folder-with'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { bundled, quorateIn } from '../testing/command.ts'

const protocol = `import { defineProtocol, protocolNamed } from 'quorate'
import { isBroken } from '@/rules'

interface Removed {
  lines: 'that the compiler drops'
}

export default defineProtocol({
  ...protocolNamed('paxos'),
  name: 'mine',
  worlds: [{ name: 'one proposal', nodes: 2, commands: [{ propose: 'a', node: 0 }] }],
  invariants: [{ property: 'intact', broken: () => (isBroken() ? { nodes: [0], message: 'broken' } : undefined) }],
})
`
const rules = `const traced = (value: any, _context?: unknown) => value

@traced
class Rules {
  static limit = 1
}

export function isBroken(): boolean {
  if (Rules.limit > 1) {
    Rules.limit = 0
  }
  return false
}
`

const tsconfig = (options: object, alias = './lib/*') =>
  JSON.stringify({ compilerOptions: { ...options, paths: { '@/*': [alias] } } })

const layouts: [string, Files][] = [
  [
    'ES modules',
    { 'tsconfig.json': tsconfig({ module: 'nodenext' }), 'package.json': '{ "type": "module" }' },
  ],
  ['CommonJS', { 'tsconfig.json': tsconfig({ module: 'commonjs', experimentalDecorators: true }) }],
]

for (const [layout, files] of layouts) {
  test(
    `in a project of ${layout}, coverage names the lines of the source`,
    longUnless(layout === 'CommonJS'),
    async () => {
      const folder = folderWith({ ...files, 'p.ts': protocol, 'lib/rules.ts': rules })
      const { stdout } = await quorateIn(
        folder,
        'sweep',
        './p.ts',
        '--runs',
        '2',
        '--threads',
        '1',
        '--json',
      )
      expect(JSON.parse(stdout).linesNeverRun).toEqual({ 'p.ts': [], 'lib/rules.ts': [10] })
    },
  )
}

test.for(layouts)(
  'in a project of %s, an error names the line of the source',
  async ([, files]) => {
    const throwing = rules.replace('return false', 'return (null as any).x')
    const folder = folderWith({ ...files, 'p.ts': protocol, 'lib/rules.ts': throwing })
    expect((await quorateIn(folder, 'run', './p.ts')).stderr).toContain('at rules.ts:12')
  },
)

for (const [layout, files] of layouts) {
  test(
    `in a project of ${layout}, a later job sees each edit`,
    longUnless(layout === 'CommonJS'),
    async () => {
      const broken = rules.replace('return false', 'return true')
      const folder = folderWith({
        ...files,
        'p.ts': protocol,
        'lib/rules.ts': rules,
        'other/rules.ts': broken,
      })
      const exitCodeAfter = async (name: string, from: string, to: string) => {
        writeFileSync(
          join(folder, name),
          readFileSync(join(folder, name), 'utf8').replace(from, to),
        )
        return (await quorateIn(folder, 'run', './p.ts', '--no-shrink')).exitCode
      }
      expect(await exitCodeAfter('p.ts', '', '')).toBe(0)
      expect(await exitCodeAfter('tsconfig.json', './lib/', './other/')).toBe(1)
      expect(await exitCodeAfter('other/rules.ts', 'return true', 'return false')).toBe(0)
    },
  )
}

/** `.ci/install-tools` installs it. */
const tsx = new URL(
  '../../../../node_modules/.cache/tsx/node_modules/tsx/dist/loader.mjs',
  import.meta.url,
)

test.runIf(existsSync(tsx))(
  'a program under tsx runs a protocol with a decorator (needs tsx)',
  async () => {
    const job = `import { run } from '${bundled('engines.js')}'
    console.log((await run({ protocol: './p.ts' })).verdict)`
    const files = { 'tsconfig.json': tsconfig({}), 'p.ts': protocol, 'lib/rules.ts': rules }
    const cwd = folderWith({ ...files, 'job.mjs': job })
    const ran = await promisify(execFile)(process.execPath, ['--import', tsx.href, 'job.mjs'], {
      cwd,
    })
    expect(ran.stdout).toBe('held\n')
  },
)

test('a tsconfig.json whose base is missing gets a warning', async () => {
  const files = { 'tsconfig.json': tsconfig({}).replace('{', '{ "extends": "@tsconfig/absent",') }
  const folder = folderWith({ ...files, 'p.ts': protocol, 'lib/rules.ts': rules })
  expect(await quorateIn(folder, 'run', './p.ts')).toMatchObject({
    exitCode: 0,
    stderr: expect.stringMatching(/^tsconfig\.json could not be read in full.*@tsconfig\/absent/),
  })
})
