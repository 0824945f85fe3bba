import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { stageNames } from './stages.ts'
import { toolsFor } from './tools.ts'

const installer = join(import.meta.dirname, '../../.ci/install-tools')
const inCi = (...stages: string[]) => toolsFor(stages, ['test', 'test:slow'])

test('a run installs only what its stages need in its tiers', () => {
  expect(inCi('lint', 'teaching')).toEqual([])
  expect(inCi('lab')).toEqual(['chromium'])
  expect(inCi('scripts')).not.toContain('wine')
  expect(toolsFor(['scripts'], ['test:long'])).toContain('wine')
})

test.skipIf(process.platform === 'win32')(
  'the installer knows exactly the tools that some stage needs (needs bash)',
  () => {
    const { status, stderr } = spawnSync(installer, ['--only', 'unknown'], {
      encoding: 'utf8',
    })
    expect(status).toBe(2)
    const needed = toolsFor(stageNames, ['test', 'test:slow', 'test:long'])
    expect(stderr).toContain(`The tools: ${needed.join(' ')}\n`)
  },
)
