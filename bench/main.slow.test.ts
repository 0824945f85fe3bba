import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, test } from 'vitest'
import { commitNamed } from './earlier-commit.ts'
import { sideBySide } from './side-by-side.ts'

/** A guard against a benchmark that hangs. Some compile Go or start Kubernetes, which is slow on a busy machine. */
const timeoutMs = 400_000

function bench(...words: string[]) {
  const program = ['--conditions=quorate-source', join(import.meta.dirname, 'main.ts')]
  return spawnSync(process.execPath, [...program, ...words], {
    encoding: 'utf8',
    timeout: timeoutMs,
  })
}

const names = globSync('*.bench.ts', { cwd: import.meta.dirname }).map((file) =>
  basename(file, '.bench.ts'),
)

/** Compiling all peers takes minutes. Every row bundles the product in the same way. */
const onePeer = ['--rows', 'history-bad']

// The calibration has tests of its own.
test
  .runIf(process.env.QUORATE_LONG_TESTS)
  .each(names.filter((name) => name !== 'calibration').sort())(
  'the benchmark %s runs at a tiny size',
  { timeout: timeoutMs },
  (name) => {
    const { status, stdout, stderr } = bench(name, '--tiny', ...(name === 'peers' ? onePeer : []))
    expect(status, stdout + stderr).toBe(0)
    // One that lacks a program says so instead.
    expect(stdout).toMatch(/\d|skipped|not installed/i)
    expect(stdout).not.toMatch(/undefined|failed/)
  },
)

test.runIf(commitNamed('74732a22'))('a benchmark runs against an earlier commit', () => {
  const { status, stdout, stderr } = bench('simulator-raft', '--tiny', '--against', '74732a22')
  expect(status, stderr).toBe(0)
  const hashes = stdout.match(/(?<=hash )\w+/g) ?? []
  expect(stdout).toMatch(/^now +raft, 5 nodes.*\n74732a22 +raft, 5 nodes/m)
  expect(new Set(hashes).size).toBe(1)
})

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
  expect(bench(...words)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) })
})
