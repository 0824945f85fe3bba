import { expect, test } from 'vitest'
import { WarningLimit } from './warning-limit.ts'

test('a warning is logged once, however often it is repeated', () => {
  const limit = new WarningLimit()
  const lines = [0, 1, 3_600_000].map((nowMs) => limit.lineFor('node 1', 'a', nowMs))
  expect(lines).toEqual(['a', undefined, undefined])
})

test('a source gets ten warnings per minute, and does not silence other sources', () => {
  const limit = new WarningLimit()
  const lines = Array.from({ length: 100 }, (_, i) => limit.lineFor('node 1', `${i}`, i) ?? [])
  expect(lines.flat()).toHaveLength(10)
  expect(lines[9]).toContain('further warnings about node 1 are dropped')
  expect(limit.lineFor('node 2', 'b', 100)).toBe('b')
  expect(limit.lineFor('node 1', '99', 60_000)).toBe('99')
})
