import { expect, test } from 'vitest'
import { skipLines, skipsIn } from './skips.ts'

test('skipped tests are grouped by the reason in their title, or in that of a suite that was skipped', () => {
  const tests = [
    ['skipped', 'a', 'over TLS, unless there is no openssl'],
    ['skipped', 'b (needs zsh)'],
    ['skipped', 'c', 'in a shell (needs zsh)'],
    ['passed', 'd', 'members (needs etcdctl)'],
    ['skipped', 'e', 'members (needs etcdctl)'],
  ].map(([status = '', title = '', ...ancestorTitles]) => ({ status, title, ancestorTitles }))
  expect(skipLines(skipsIn('folder/a.test.ts', tests))).toEqual([
    'Skipped 2 in a.test.ts (needs zsh)',
    'Skipped 1 in a.test.ts (unless there is no openssl)',
    'Skipped 1 in a.test.ts (no reason in the title)',
  ])
})

test('a test that skips itself gives its reason in the call', () => {
  const skipped = { status: 'skipped', title: 'a', ancestorTitles: [], note: 'nothing was found' }
  expect(skipsIn('a.test.ts', [skipped])).toEqual([
    { file: 'a.test.ts', reason: 'nothing was found', isNote: true },
  ])
})
