import { valueWords } from '@quorate/reports/diagram/value-words'
import { expect, test } from 'vitest'
import { withCommandLists } from './command-lists.ts'

test('a snapshot of two writes is not read as a put of the key-value store', () => {
  const view = { snapshot: { state: '0201610163', index: 2 }, digests: ['02ff'] }
  expect(valueWords(view.snapshot.state, 100)).toBe("'put a = c'")
  expect(withCommandLists(view)).toEqual({ ...view, snapshot: { state: "['a', 'c']", index: 2 } })
})
