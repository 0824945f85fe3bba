import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { test } from 'vitest'
import { installAndUse } from './testing/install-and-use.ts'
import { root } from './testing/project.ts'

test.skipIf(!existsSync(join(root, '.git')))(
  'the latest commit installs by its git URL, runs and is a library with types (needs a clone)',
  async () => {
    const wanted = ['--allow-git=all', `git+${pathToFileURL(root).href}`]
    await installAndUse(wanted, { node: process.execPath })
  },
)
