import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkoutOf, commitNamed } from './earlier-commit.ts'
import { sideBySide } from './side-by-side.ts'
import { runBench } from './testing/run-bench.ts'

const head = commitNamed('HEAD') ?? ''

test.runIf(head)('a benchmark runs against a commit (needs a clone)', { tags: 'long' }, () => {
  const { status, stdout, stderr } = runBench('simulator-raft', '--tiny', '--against', 'HEAD')
  expect(status, stderr).toBe(0)
  const hashes = stdout.match(/(?<=hash )\w+/g) ?? []
  expect(stdout).toMatch(/^now +raft, 5 nodes.*\nHEAD +raft, 5 nodes/m)
  expect(new Set(hashes).size).toBe(1)
})

test.runIf(head)(
  "a commit uses its own library, and the runner's version of TypeScript (needs a clone)",
  { tags: 'long' },
  () => {
    const checkout = checkoutOf(head)
    const resolved = (path: string) => realpathSync(join(checkout, path))
    expect(resolved('node_modules/quorate')).toBe(resolved('packages/public-api'))
    const typescript = 'packages/user-code/node_modules/typescript'
    expect(resolved(typescript)).toBe(realpathSync(join(import.meta.dirname, '..', typescript)))
  },
)

test.runIf(commitNamed('74732a22'))(
  'a commit from before the current packages is refused in one line (needs the full git history)',
  () => {
    expect(runBench('simulator-raft', '--against', '74732a22')).toMatchObject({
      status: 2,
      stdout: '',
      stderr: expect.stringMatching(/^bench: .* run its own benchmark there\n$/),
    })
  },
)

test('each ratio stands under its figure', () => {
  const [now, before] = ['head\n64 clients   1,500 µs\n', 'head\n64 clients   3,000 µs\n']
  expect(sideBySide(now, before, 'abc').split('\n')).toEqual([
    '       head',
    'now    64 clients   1,500 µs',
    'abc    64 clients   3,000 µs',
    'ratio                0.50',
    '',
  ])
})

test.each([
  [['nothing'], 'no benchmark is named like nothing'],
  [['sizes', '--against', 'nowhere'], "--against is 'nowhere': git has no such commit"],
])('%j is refused', (words, message) => {
  expect(runBench(...words)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) })
})
