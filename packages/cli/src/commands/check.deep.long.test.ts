import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const repository = join(import.meta.dirname, '../../../..')

test("plain check finds Zyzzyva's bug, as the manual prints it", async () => {
  const { exitCode, stdout } = await quorateIn(
    repository,
    'check',
    './bench/bugs/tuning/zyzzyva.ts',
  )
  const [printed = 'missing'] =
    /^× violated: zyzzyva .*/m.exec(
      readFileSync(join(repository, 'docs/design/check.md'), 'utf8'),
    ) ?? []
  expect([exitCode, stdout.replace(/\s+/g, ' ')]).toEqual([1, expect.stringContaining(printed)])
})
