import { expect, test } from 'vitest'
import { columnWidths } from './column-widths.ts'

test('measures the longest cell of each column, even if some rows are short', () => {
  expect(columnWidths([['abc'], ['a', '', 'ab']])).toEqual([3, 0, 2])
})
