import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { withBrokenRestore } from './testing/edited-log.ts'

test('a mistake in catching up is found with small counts, whatever the threads', async () => {
  const folder = withBrokenRestore()
  const found = async (threads: string) => {
    const flags = ['--threads', threads, '--trace', threads]
    const { exitCode, stdout } = await quorateIn(folder, 'check', './log.ts', ...flags)
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/snapshotEntries=\d\b/)])
    return readFileSync(join(folder, threads))
  }
  expect(await found('2')).toEqual(await found('1'))
})
