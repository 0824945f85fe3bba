import { expect, test } from 'vitest'
import { bestCopy } from './backup.ts'

const copy = (lastTerm: number, revision: number, committedRevision: number) => ({
  cluster: '',
  isLocal: true,
  lastTerm,
  revision,
  committedRevision,
})

test('a later term wins, unless that copy lacks a revision that is known to be committed', () => {
  const [deposed, fresh, lagging] = [copy(1, 60, 30), copy(2, 31, 29), copy(3, 6, 5)]
  expect(bestCopy([deposed, fresh])).toBe(fresh)
  expect(bestCopy([lagging, deposed])).toBe(deposed)
  expect(bestCopy([lagging, deposed, fresh])).toBe(fresh)
})
