import { expect, test } from 'vitest'
import { linesNeverRunText, mergeLinesNeverRun } from './lines-never-run.ts'

test('a line never ran only if it ran in no thread', () => {
  const merged = mergeLinesNeverRun(
    { 'b.ts': [1, 2, 3], 'c.ts': [7] },
    { 'a.ts': [5], 'b.ts': [2, 3, 4] },
  )
  expect(Object.entries(merged)).toEqual([
    ['a.ts', [5]],
    ['b.ts', [2, 3]],
    ['c.ts', [7]],
  ])
})

test('consecutive lines are shown as a range, and a fully covered file is left out', () => {
  expect(linesNeverRunText({ 'vr.ts': [61, 62, 63, 88], 'rules.ts': [] })).toEqual([
    'vr.ts: 61-63, 88',
  ])
})
