import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..')
const tsc = (...words: string[]) =>
  execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', ...words], {
    cwd: root,
    encoding: 'utf8',
  })

// One dependency that refers to these types makes every use of Node.js compile in the whole project.
test.each(['tsconfig.portable.json', 'packages/lab'])(
  '%s lacks the types of Node.js',
  (project) => {
    tsc('--build', project)
    const files = tsc('--project', project, '--listFilesOnly')
    expect(files).toContain('lib.es2023.d.ts')
    expect(files).not.toContain('@types/node/')
  },
)
