import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'

/**
 * Makes a link named RUNNER~1 act as a short name of Windows, which only the native realpath expands. It replaces the
 * `lstat` below `realpathSync`, because the module loader has its own reference to `realpathSync`.
 */
const shortNames = `
process.noDeprecation = true
const binding = process.binding('fs')
const { lstat, stat } = binding
binding.lstat = (path, ...rest) => (String(path).endsWith('RUNNER~1') ? stat : lstat)(path, ...rest)
`

test('a system runs when the temporary folder and the project have a short name in their paths, as on Windows', async () => {
  const root = temporaryFolder()
  const home = join(root, 'RUNNER~1')
  mkdirSync(join(root, 'runneradmin'))
  symlinkSync('runneradmin', home)
  const [project, TMPDIR] = [join(home, 'project'), join(home, 'Temp')]
  for (const folder of [project, TMPDIR]) mkdirSync(folder)
  const preload = join(root, 'short-names.cjs')
  writeFileSync(preload, shortNames)
  await quorateIn(project, 'new', 'store', '--system')

  // The hosts inherit NODE_OPTIONS. The file's path is absolute, since Linux resolves links in the working directory.
  const { stdout, stderr, exitCode } = await start(
    [
      'test',
      join(project, 'store.system.ts'),
      '--runs',
      '1',
      '--for',
      '2s',
      '--fault',
      'power-loss:0@0.5s+0.1s',
    ],
    { TMPDIR, NODE_OPTIONS: `--require "${preload}"` },
    project,
  ).result
  expect(stdout + stderr).toContain('held')
  expect(exitCode).toBe(0)
})
