import { expect, test } from 'vitest'
import { commitNamed } from './earlier-commit.ts'
import { runBench } from './testing/run-bench.ts'

test.runIf(commitNamed('74732a22'))(
  'a commit that lacks an import of the benchmark is refused in one line (needs the full git history)',
  () => {
    const { status, stdout, stderr } = runBench('chains', '--tiny', '--against', '74732a22')
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' })
    expect(stderr).toMatch(/^\nchains\nbench: chains imports \S+, which the commit .* lacks.*\n$/)
  },
)
