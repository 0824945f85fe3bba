import { expect, test } from 'vitest'
import { closingLine, skipLines } from './count-tests.ts'

/** Builds a Vitest report from the test statuses of each file. */
const report = (success: boolean, ...files: { status: string; tests: string[] }[]): string => {
  return JSON.stringify({
    success,
    testResults: files.map(({ status, tests }) => ({
      name: import.meta.filename,
      status,
      assertionResults: tests.map((test) => ({
        status: test,
        title: 'a (needs zsh)',
        ancestorTitles: [],
      })),
    })),
  })
}

test('a run without failures passes', () => {
  const text = report(true, { status: 'passed', tests: ['passed', 'passed'] })
  expect(closingLine([text])).toEqual({ line: '2 passed, 0 failed', sound: true })
})

test('the count of skipped tests is shown only if it is not zero', () => {
  const text = report(true, { status: 'passed', tests: ['passed', 'pending', 'todo'] })
  expect(closingLine([text])).toEqual({ line: '1 passed, 0 failed, 2 skipped', sound: true })
})

test('a failed test fails the run', () => {
  const text = report(false, { status: 'failed', tests: ['passed', 'failed'] })
  expect(closingLine([text])).toEqual({ line: '1 passed, 1 failed', sound: false })
})

test('a file that fails before its first test counts as a failure', () => {
  const text = report(
    false,
    { status: 'passed', tests: ['passed'] },
    { status: 'failed', tests: [] },
  )
  expect(closingLine([text])).toEqual({ line: '1 passed, 1 failed', sound: false })
})

test('a run that failed outside its tests counts as a failure', () => {
  const text = report(false, { status: 'passed', tests: ['passed'] })
  expect(closingLine([text])).toEqual({ line: '1 passed, 1 failed', sound: false })
})

test('a run that never wrote its report counts as a failure', () => {
  expect(closingLine([''])).toEqual({ line: '0 passed, 1 failed', sound: false })
})

test('a run without tests fails', () => {
  expect(closingLine([report(true)])).toEqual({ line: '0 passed, 0 failed', sound: false })
})

test('skipped tests are grouped by the reason in their title, or in that of a suite that was skipped', () => {
  const assertionResults = [
    ['skipped', 'a', 'over TLS, unless there is no openssl'],
    ['skipped', 'b (needs zsh)'],
    ['skipped', 'c', 'in a shell (needs zsh)'],
    ['passed', 'd', 'members (needs etcdctl)'],
    ['skipped', 'e', 'members (needs etcdctl)'],
  ].map(([status, title, ...ancestorTitles]) => ({ status, title, ancestorTitles }))
  const text = JSON.stringify({ testResults: [{ name: import.meta.filename, assertionResults }] })
  expect(skipLines([text])).toEqual([
    'Skipped 2 in count-tests.test.ts (needs zsh)',
    'Skipped 1 in count-tests.test.ts (unless there is no openssl)',
    'Skipped 1 in count-tests.test.ts (no reason in the title): FAILED, because it must run',
  ])
})

test('reports add up, and a failure in any of them fails the run', () => {
  const text = report(true, { status: 'passed', tests: ['passed'] })
  expect(closingLine([text, text, ''])).toEqual({ line: '2 passed, 1 failed', sound: false })
})

function reportWithSkip(title: string): string {
  const assertionResults = [
    { status: 'passed', title: 'a', ancestorTitles: [] },
    { status: 'skipped', title, ancestorTitles: [] },
  ]
  return JSON.stringify({
    success: true,
    testResults: [{ name: import.meta.filename, assertionResults }],
  })
}

test.for([
  ['b (needs etcdctl and curl)', ['etcd', 'curl']],
  ['b, unless there is no redis-server', ['redis-server']],
  ['b (skipped without Wine and node.exe: see CONTRIBUTING.md)', ['wine', 'windows-node']],
] as const)('skipping "%s" fails the run only if all its tools are installed', ([title, tools]) => {
  const texts = [reportWithSkip(title)]
  expect(closingLine(texts, [...tools])).toEqual({ line: '1 passed, 1 failed', sound: false })
  expect(skipLines(texts, [...tools])[0]).toContain('FAILED')
  expect(closingLine(texts, tools.slice(1)).sound).toBe(true)
})

test('a test may not be skipped for lack of outside data, if the run has it', () => {
  const text = reportWithSkip('b (needs outside data, and bzip2 or python3 to unpack it)')
  expect(closingLine([text], ['python3']).sound).toBe(true)
  expect(closingLine([text], ['outside-data']).sound).toBe(false)
})
