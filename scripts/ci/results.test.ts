import { expect, test } from 'vitest'
import { closingLine, resultsOf, sum, type TierRun } from './results.ts'
import type { Test } from './skips.ts'

const root = '/checkout'
const bitcoin = 'packages/bitcoin/src/a.test.ts'
const lab = 'packages/lab/src/b.test.ts'

const testOf = (status: string, title = 'a (needs fish)') => ({ status, title, ancestorTitles: [] })

/** A run in which the lab's file passes, and Bitcoin's file ends as given. */
function runWith(status: string, tests: Test[], testsOfOtherTier = 0): TierRun {
  const files = [
    { path: `${root}/${lab}`, status: 'passed', tests: [testOf('passed')] },
    { path: `${root}/${bitcoin}`, status, tests },
  ].map((file) => ({ ...file, testsOfOtherTier, processorSeconds: 1 }))
  return {
    tier: 'test:slow',
    longFiles: [],
    files: [bitcoin, lab],
    hasSucceeded: status === 'passed',
    report: { files, unhandledErrors: 0 },
  }
}

function outcomeOf(run: TierRun, installed: readonly string[] = []) {
  const results = resultsOf(run, root, installed)
  return { line: closingLine(results), stages: results.failures.flatMap(({ stages }) => stages) }
}

const passing = runWith('passed', [testOf('passed')])

test('a run without failures passes', () => {
  expect(outcomeOf(passing)).toEqual({ line: '2 passed, 0 failed', stages: [] })
})

test('the count of skipped tests is shown only if it is not zero', () => {
  const run = runWith('passed', [testOf('pending'), testOf('todo')])
  expect(outcomeOf(run)).toEqual({ line: '1 passed, 0 failed, 2 skipped', stages: [] })
})

test('a failed test fails only its own stage', () => {
  const run = runWith('failed', [testOf('passed'), testOf('failed')])
  expect(outcomeOf(run)).toEqual({ line: '2 passed, 1 failed', stages: ['bitcoin'] })
})

test('a file that fails before its first test counts as a failure', () => {
  expect(outcomeOf(runWith('failed', []))).toEqual({
    line: '1 passed, 1 failed',
    stages: ['bitcoin'],
  })
})

test('a file that Vitest did not run fails its stage', () => {
  const run = { ...passing, files: [...passing.files, 'bench/c.test.tsx'] }
  expect(outcomeOf(run)).toEqual({ line: '2 passed, 1 failed', stages: ['bench'] })
})

test('a run that failed outside its tests fails all its stages', () => {
  expect(outcomeOf({ ...passing, hasSucceeded: false })).toEqual({
    line: '2 passed, 1 failed',
    stages: ['bitcoin', 'lab'],
  })
})

test('a run that never wrote its report fails all its stages', () => {
  expect(outcomeOf({ ...passing, report: undefined })).toEqual({
    line: '0 passed, 1 failed',
    stages: ['bitcoin', 'lab'],
  })
})

test('the results of the tiers add up', () => {
  const runs = [passing, passing, { ...passing, report: undefined }]
  expect(closingLine(sum(runs.map((run) => resultsOf(run, root, []))))).toBe('4 passed, 1 failed')
})

test('a test that is skipped without a reason fails its stage', () => {
  expect(outcomeOf(runWith('passed', [testOf('skipped', 'b')])).stages).toEqual(['bitcoin'])
})

// If this test's title quoted a case, CI would conclude that the test itself needs the case's tools.
test.for([
  ['b (needs Chromium and curl)', ['chromium', 'curl']],
  ['b, unless there is no curl', ['curl']],
  ['b (skipped without go and rustc: see CONTRIBUTING.md)', ['go', 'rustc']],
  ['b (needs outside data, and bzip2 or python3 to unpack it)', ['outside-data']],
] as const)(
  'case %$: a skipped test fails the run only if all the tools in its title are installed',
  ([title, tools]) => {
    const run = runWith('passed', [testOf('skipped', title)])
    expect(outcomeOf(run, tools)).toEqual({ line: '1 passed, 1 failed', stages: ['bitcoin'] })
    expect(outcomeOf(run, [...tools.slice(1), 'python3']).stages).toEqual([])
  },
)

test('a test fails its stage if a run of only that stage and tier would not install its tool', () => {
  const run = runWith('passed', [testOf('passed', 'b (needs btcd-judge)')])
  expect(outcomeOf(run, ['btcd-judge'])).toEqual({
    line: '2 passed, 1 failed',
    stages: ['bitcoin'],
  })
  expect(outcomeOf({ ...run, tier: 'test:long' }, ['btcd-judge']).stages).toEqual([])
})

test('long tests fail their stage if the long tier does not know their file', () => {
  const run = runWith('passed', [testOf('passed')], 1)
  expect(outcomeOf({ ...run, longFiles: [lab] }).stages).toEqual(['bitcoin'])
  expect(outcomeOf({ ...run, longFiles: [lab, bitcoin] }).stages).toEqual([])
})

test('only a long test may skip itself with a reason of its own', () => {
  const skipping = (note: string) => runWith('passed', [{ ...testOf('skipped', 'b'), note }])
  expect(outcomeOf(skipping('flaky')).stages).toEqual(['bitcoin'])
  expect(outcomeOf({ ...skipping('no bug was found'), tier: 'test:long' }).stages).toEqual([])
  expect(outcomeOf({ ...skipping('needs Spin'), tier: 'test:long' }).stages).toEqual(['bitcoin'])
})
