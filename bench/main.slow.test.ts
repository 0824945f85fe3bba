import { expect, test } from 'vitest'
import { commitNamed } from './earlier-commit.ts'
import { sideBySide } from './side-by-side.ts'
import { runBench } from './testing/run-bench.ts'

test.runIf(commitNamed('74732a22'))(
  'a benchmark runs against an earlier commit (needs the full git history)',
  { tags: 'long' },
  () => {
    const { status, stdout, stderr } = runBench('simulator-raft', '--tiny', '--against', '74732a22')
    expect(status, stderr).toBe(0)
    const hashes = stdout.match(/(?<=hash )\w+/g) ?? []
    expect(stdout).toMatch(/^now +raft, 5 nodes.*\n74732a22 +raft, 5 nodes/m)
    expect(new Set(hashes).size).toBe(1)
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
