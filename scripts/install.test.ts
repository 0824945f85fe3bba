import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { installAndUse, root, run, temporaryFolder } from './testing/install-and-use.ts'

test('a packed package installs, runs and is a library with types', async () => {
  const folder = temporaryFolder()
  const words = ['pack', '--silent', '--pack-destination', folder]
  const { stdout } = await run('npm', words, { cwd: root })
  await installAndUse(join(folder, stdout.trim()))
})

test('the package exports every entry point of the core', () => {
  const pathsOf = (manifest: string) =>
    Object.keys(JSON.parse(readFileSync(join(root, manifest), 'utf8')).exports)
  const ofCore = pathsOf('packages/core/package.json').filter((path) => !path.endsWith('/testing'))
  expect(pathsOf('package.json').sort()).toEqual([...ofCore, './bitcoin', './cluster'].sort())
})
