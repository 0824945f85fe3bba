import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, test } from 'vitest'
import { packBeforeAll } from './testing/pack.ts'
import { installBeforeAll, projectWith, root } from './testing/project.ts'
import { testNestStarter, testPnpmWorkspace, testYarnProject } from './testing/real-projects.ts'
import { runStarters } from './testing/starters.ts'
import { testWithRunners } from './testing/test-runners.ts'
import { usePackage } from './testing/use-package.ts'
import { expectVersion, hasVersions, nodeOf, npm12Folder } from './testing/versions.ts'
import { hasWindowsNode, useUnderWine } from './testing/wine.ts'

const packed = packBeforeAll()

test.skipIf(!existsSync(join(root, '.git')))(
  'the latest commit installs by its git URL, runs and is a library with types (needs a clone)',
  async () => {
    const wanted = ['--allow-git=all', `git+${pathToFileURL(root).href}`]
    await usePackage(await projectWith(wanted, { node: process.execPath }))
  },
)

test.runIf(hasWindowsNode)('it runs on Node.js for Windows (needs Wine and node.exe)', async () => {
  expect(await useUnderWine(await projectWith([packed()], { node: process.execPath }))).toEqual([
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

describe.runIf(hasVersions)('on other versions (needs Node.js 20.19, 22, 24 and npm 12)', () => {
  test.for(['20.19', '22.16', '24'])(
    'the starters run in a new project with Node.js %s',
    async (version) => {
      const project = await projectWith([packed()], { node: nodeOf(version) })
      await expectVersion(project, 'node', version)
      await runStarters(project)
    },
  )

  test('the starters run in a new project with Node.js 26 and npm 12', async () => {
    const project = await projectWith([packed()], {
      node: process.execPath,
      npmFolder: npm12Folder,
    })
    await expectVersion(project, 'node', '26')
    await expectVersion(project, 'npm', '12')
    await runStarters(project)
  })

  test('the package is a command and a library on Node.js 24', async () => {
    await usePackage(await projectWith([packed()], { node: nodeOf('24') }))
  })

  test.for([
    ['11', []],
    ['12', ['--type', 'esm']],
    ['12', ['--type', 'cjs']],
  ] as const)('the starter of NestJS %s %j runs from its source', async ([version, flags]) => {
    await testNestStarter(await projectWith([packed()], { node: nodeOf('24') }), version, flags)
  })

  test('a pnpm workspace with path aliases runs from its source', async () => {
    await testPnpmWorkspace(await projectWith([], { node: nodeOf('24') }), packed())
  })

  test('a project with Yarn’s Plug’n’Play runs from its source', async () => {
    await testYarnProject(await projectWith([], { node: nodeOf('24') }), packed())
  })

  describe('in a test suite on Node.js 26', () => {
    testWithRunners(installBeforeAll(packed, { node: process.execPath }))
  })

  // Our version of Vitest needs Node.js 22, and CI runs Jest on this version.
  describe('in a test suite on the oldest Node.js', () => {
    testWithRunners(installBeforeAll(packed, { node: nodeOf('20.19') }), ['node:test'])
  })
})
