import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { packBeforeAll } from './testing/pack.ts'
import { installBeforeAll, root } from './testing/project.ts'
import { runStarters } from './testing/starters.ts'
import { testWithRunners } from './testing/test-runners.ts'
import { run, usePackage } from './testing/use-package.ts'
import { expectVersion, hasVersions, nodeOf } from './testing/versions.ts'
import { hasWindowsNode, useUnderWine } from './testing/wine.ts'

const packed = packBeforeAll()
const newProject = installBeforeAll(packed, { node: hasVersions ? nodeOf('24') : process.execPath })

// `install.long.test.ts` has the other versions.
describe.runIf(hasVersions)('on other versions (needs Node.js 20 to 24 and npm 12)', () => {
  test('the starters run in a new project with Node.js 24', async () => {
    const project = newProject()
    await expectVersion(project, 'node', '24')
    await runStarters(project)
  })

  test('the package is a command and a library on Node.js 24', async () => {
    await usePackage(newProject())
  })

  test('a new protocol is checked on the oldest Node.js', async () => {
    const project = newProject({ node: nodeOf('20.19') })
    await expectVersion(project, 'node', '20.19')
    await project.run('quorate', ['new', 'my-protocol'])
    expect(await project.run('quorate', ['check', './my-protocol.ts'])).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(/agreement/i),
    })
  })
})

describe('in a test suite', () => testWithRunners(newProject))

test.for(['README.md', 'docs/install.md'])('%s installs the file that npm packs', (page) => {
  const named = readFileSync(join(root, page), 'utf8').match(/quorate-[\d.]+tgz/g)
  expect(new Set(named)).toEqual(new Set([basename(packed())]))
})

describe('the examples', () => {
  const linesOf = async (command: string, ...words: string[]) =>
    (await run(command, words, { cwd: root })).stdout.trim().split('\n')
  const packedFiles = async () =>
    (await linesOf('tar', '-tzf', packed())).map((path) => path.replace(/^package\//, ''))

  test('every example that the manual links to or names is in the package', async () => {
    const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
      .filter((page) => page.endsWith('.md'))
      .map((page) => readFileSync(join(root, 'docs', page), 'utf8'))
    const path = /(?:(?<=node_modules\/quorate\/)|\bexamples\/)[\w./-]*\w/g
    const named = new Set(pages.flatMap((text) => text.match(path) ?? []))
    expect(named).toContain('examples/systems/bullmq/bullmq.system.ts')
    const files = await packedFiles()
    const isPacked = (name: string) => files.some((file) => `${file}/`.startsWith(`${name}/`))
    expect([...named].filter((name) => !isPacked(name))).toEqual([])
  })

  test('the package has their sources once, without build output or the checkout’s tsconfig.json', async () => {
    const sources = await linesOf('git', 'ls-files', '-co', '--exclude-standard', 'examples')
    expect((await packedFiles()).filter((file) => /\bexamples\//.test(file)).sort()).toEqual(
      sources.filter((file) => basename(file) !== 'tsconfig.json').sort(),
    )
  })
})

test('the packed manifest has no script that a package manager would run or warn of', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(
    Object.keys(scripts).filter((name) => /^(pre|post)?(install|prepare)$/.test(name)),
  ).toEqual([])
})

test.runIf(hasWindowsNode)('it runs on Node.js for Windows (needs Wine and node.exe)', async () => {
  expect(await useUnderWine(newProject())).toEqual([
    'ok run',
    'ok compare',
    'ok check',
    'ok lab',
    'ok store',
    'ok up',
    'ok replica',
    'ok bitcoin',
    'ok test',
    'ok test a system',
  ])
})

test('Jest can require every entry point except that of the cluster', () => {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(Object.keys(exports).filter((path) => !exports[path].node?.require)).toEqual(['./cluster'])
})
