import { join } from 'node:path'
import { expect, test } from 'vitest'
import { entryPointsOf } from './entry-points.js'
import { installAndUse, root, run, temporaryFolder } from './testing/install-and-use.ts'

test('a packed package installs, runs and is a library with types', async () => {
  const folder = temporaryFolder()
  const words = ['pack', '--silent', '--pack-destination', folder]
  const { stdout } = await run('npm', words, { cwd: root })
  await installAndUse(join(folder, stdout.trim()))
})

test('the package exports every entry point of the core', () => {
  const pathsOf = (folder: string) => entryPointsOf(join(root, folder)).map(({ path }) => path)
  expect(pathsOf('.').sort()).toEqual(
    [...pathsOf('packages/core'), './bitcoin', './cluster'].sort(),
  )
})
