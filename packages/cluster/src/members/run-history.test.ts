import fc from 'fast-check'
import { expect, test } from 'vitest'
import { lacksRun, lastRunOf, maxRuns, type RunHistory, withNewRun } from './run-history.ts'

function after(starts: number, history: RunHistory): RunHistory {
  return Array.from({ length: starts }).reduce(withNewRun, history)
}

test('a history has its own runs, and none of a copy that has run since', () => {
  const starts = fc.nat(20)
  fc.assert(
    fc.property(starts, starts, starts, (before, ofCopy, ofOriginal) => {
      const shared = after(before, withNewRun())
      const [copy, original] = [after(ofCopy, shared), after(1 + ofOriginal, shared)]
      expect(lacksRun(copy, lastRunOf(shared))).toBe(false)
      expect(lacksRun(original, lastRunOf(original))).toBe(false)
      expect(lacksRun(copy, lastRunOf(original))).toBe(true)
    }),
  )
})

test('a history that has begun anew proves nothing', () => {
  expect(lacksRun(withNewRun(), lastRunOf(after(3, withNewRun())))).toBe(false)
  expect(lacksRun(withNewRun(), undefined)).toBe(false)
})

test('a long history drops its oldest runs, is not refused for that, and still dates a copy', () => {
  const first = withNewRun()
  const copy = after(maxRuns + 5, first)
  expect(copy.ids).toHaveLength(maxRuns)
  expect(lacksRun(copy, lastRunOf(first))).toBe(false)
  expect(lacksRun(withNewRun(copy), lastRunOf(copy))).toBe(false)
  expect(lacksRun(withNewRun(copy), lastRunOf(withNewRun(copy)))).toBe(true)
})
