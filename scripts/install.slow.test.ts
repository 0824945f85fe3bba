import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { packBeforeAll } from './testing/pack.ts'
import { installBeforeAll, root } from './testing/project.ts'
import { testWithRunners } from './testing/test-runners.ts'
import { run, usePackage } from './testing/use-package.ts'
import { expectVersion, hasOldestNode, nodeOf } from './testing/versions.ts'

const packed = packBeforeAll()

// `install.long.test.ts` has the other versions and platforms.
describe.runIf(hasOldestNode)('on the oldest version (needs Node.js 20.19)', () => {
  const newProject = installBeforeAll(packed, { node: nodeOf('20.19') })

  test('the package is a command and a library', async () => {
    const project = newProject()
    await expectVersion(project, 'node', '20.19')
    await usePackage(project)
  })

  // Our version of Vitest needs Node.js 22.
  describe('in a test suite', () => testWithRunners(newProject, ['Jest']))
})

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

test('Jest can require every entry point except that of the cluster', () => {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(Object.keys(exports).filter((path) => !exports[path].node?.require)).toEqual(['./cluster'])
})

test('each entry point has a module under the condition node, since Vitest 3 looks no further', () => {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  for (const { node, default: module } of Object.values<{ node?: object; default: string }>(
    exports,
  ))
    if (node) expect(node).toMatchObject({ default: module })
})
