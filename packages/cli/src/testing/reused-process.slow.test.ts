import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from './command.ts'

test.for(['run ./file.mjs', 'test -w ./file.mjs --bin file.mjs'])(
  'a file that fails to load in "%s" leaves nothing behind for the next command',
  async (words) => {
    const folder = temporaryFolder()
    const code = `JSON.stringify = () => '"left behind"'\nthrow new Error('it fails')`
    writeFileSync(join(folder, 'file.mjs'), code)
    const failed = await quorateIn(folder, ...words.split(' '))
    expect(failed.stderr).toContain('it fails')
    const { stdout } = await quorateIn(folder, 'list', '--json')
    expect(JSON.parse(stdout)).toHaveProperty('protocols')
  },
)
