import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  emptyHistory,
  lacksRun,
  lastRunOf,
  maxRuns,
  type Run,
  type RunHistory,
  withAccepted,
  withNewRun,
} from './run-history.ts'

const lastOf = (history: RunHistory) => withAccepted(lastRunOf(history) as Run)

function after(starts: number, history: RunHistory): RunHistory {
  return Array.from({ length: starts }).reduce(withNewRun, history)
}

test('a history has its own runs, and none of a copy that has run since', () => {
  const starts = fc.nat(20)
  fc.assert(
    fc.property(starts, starts, starts, (before, ofCopy, ofOriginal) => {
      const shared = after(before, withNewRun(emptyHistory()))
      const [copy, original] = [after(ofCopy, shared), after(1 + ofOriginal, shared)]
      expect(lacksRun(copy, lastOf(shared))).toBe(false)
      expect(lacksRun(original, lastOf(original))).toBe(false)
      expect(lacksRun(copy, lastOf(original))).toBe(true)
    }),
  )
})

test('a history that has begun anew proves nothing', () => {
  expect(lacksRun(withNewRun(emptyHistory()), lastOf(after(3, withNewRun(emptyHistory()))))).toBe(
    false,
  )
  expect(lacksRun(withNewRun(emptyHistory()), undefined)).toBe(false)
})

test('a long history drops its oldest runs, is not refused for that, and still dates a copy', () => {
  const first = withNewRun(emptyHistory())
  const copy = after(maxRuns + 5, first)
  expect(copy.ids).toHaveLength(maxRuns)
  expect(lacksRun(copy, lastOf(first))).toBe(false)
  expect(lacksRun(withNewRun(copy), lastOf(copy))).toBe(false)
  expect(lacksRun(withNewRun(copy), lastOf(withNewRun(copy)))).toBe(true)
})

test('a directory that has never run lacks every run of its copy', () => {
  const empty = emptyHistory()
  expect(lacksRun(empty, lastOf(withNewRun(empty)))).toBe(true)
})

test('a run of a new history does not make a peer forget the earlier history', () => {
  const copy = withNewRun(emptyHistory())
  const anew = lastRunOf(withNewRun(emptyHistory())) as Run
  expect(lacksRun(copy, withAccepted(anew, lastOf(withNewRun(copy))))).toBe(true)
})
