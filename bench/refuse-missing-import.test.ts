import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'

test('a commit that lacks an import of the benchmark is refused in one line', () => {
  const benchmark = join(temporaryFolder(), 'chains.bench.ts')
  writeFileSync(benchmark, "import './packages/new/src/file.ts'")
  const preload = `--import=${new URL('./refuse-missing-import.ts', import.meta.url)}`
  expect(spawnSync(process.execPath, [preload, benchmark], { encoding: 'utf8' })).toMatchObject({
    status: 2,
    stdout: '',
    stderr:
      'bench: chains imports packages/new/src/file.ts, which the commit of --against lacks: give a later commit\n',
  })
})
