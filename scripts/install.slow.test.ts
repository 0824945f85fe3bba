import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { entryPointsOf } from './entry-points.js'
import { installAndUse, run } from './testing/install-and-use.ts'
import { projectWith, root, type Toolchain } from './testing/project.ts'
import { runStarters } from './testing/starters.ts'
import { hasWindowsNode, useUnderWine } from './testing/wine.ts'

const folder = mkdtempSync(join(tmpdir(), 'quorate-packed-'))
let packed = ''

beforeAll(async () => {
  const { stdout } = await run('npm', ['pack', '--silent', '--pack-destination', folder], {
    cwd: root,
  })
  packed = join(folder, stdout.trim())
  // Packing builds everything, which can take three minutes beside other tests.
}, 600_000)

afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** `.ci/run` installs these. */
const versions = join(root, 'node_modules/.cache/versions')
const nodeOf = (version: string) => join(versions, `node-${version}/node`)

describe.runIf(existsSync(versions))(
  'on other versions (needs Node.js 20 to 24 and npm 12)',
  () => {
    test.for<[string, Toolchain]>([
      ['Node.js 20.19', { node: nodeOf('20.19') }],
      ['Node.js 22.16', { node: nodeOf('22.16') }],
      ['Node.js 24', { node: nodeOf('24') }],
      [
        'Node.js 26 and npm 12',
        { node: process.execPath, npmFolder: join(versions, 'node_modules/.bin') },
      ],
    ])(
      'the starters run in a new project with %s',
      { timeout: 600_000 },
      async ([name, toolchain]) => {
        const project = await projectWith([packed], toolchain)
        const versionOf = async (program: string) =>
          (await project.run(program, ['--version'])).stdout
        const [node, npm = ''] = name.match(/\d[\d.]*/g) ?? []
        expect(await versionOf('node')).toMatch(new RegExp(`^v${node}\\.`))
        expect(await versionOf('npm')).toMatch(new RegExp(`^${npm}`))
        await runStarters(project)
      },
    )

    test('the package is a command and a library on the oldest Node.js', {
      timeout: 600_000,
    }, async () => {
      await installAndUse([packed], { node: nodeOf('20.19') })
    })
  },
)

test.for(['README.md', 'docs/install.md'])('%s installs the file that npm packs', (page) => {
  const named = readFileSync(join(root, page), 'utf8').match(/quorate-[\d.]+tgz/g)
  expect(new Set(named)).toEqual(new Set([basename(packed)]))
})

test('the packed manifest has no script that a package manager would run or warn of', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(
    Object.keys(scripts).filter((name) => /^(pre|post)?(install|prepare)$/.test(name)),
  ).toEqual([])
})

test.runIf(hasWindowsNode)(
  'it runs on Node.js for Windows (needs Wine and node.exe)',
  { timeout: 600_000 },
  async () => {
    expect(await useUnderWine(packed)).toEqual([
      'ok run',
      'ok compare',
      'ok check',
      'ok lab --export',
      'ok store',
      'ok replica',
      'ok bitcoin',
      'ok test',
      'ok test a system',
    ])
  },
)

test('the package exports every entry point of the core', () => {
  const pathsOf = (folder: string) => entryPointsOf(join(root, folder)).map(({ path }) => path)
  expect(pathsOf('.').sort()).toEqual(
    [...pathsOf('packages/core'), './bitcoin', './cluster', './engines'].sort(),
  )
})
