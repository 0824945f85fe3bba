import { expect, test } from 'vitest'
import { ValueTable } from './value-table.ts'

test('values with the same hash are distinguished by equality', () => {
  const table = new ValueTable<string>({ hash: () => 0, equal: (left, right) => left === right })
  expect(['a', 'b', 'a', 'c', 'b'].map((value) => table.intern(value))).toEqual([0, 1, 0, 2, 1])
  expect([table.at(0), table.at(1), table.at(2)]).toEqual(['a', 'b', 'c'])
  expect(() => table.at(3)).toThrow(new RangeError('no value at 3 of 3'))
})

test('a value that will be mutated is stored as a copy', () => {
  const table = new ValueTable<number[]>({
    hash: ([first]) => first ?? 0,
    equal: (left, right) => String(left) === String(right),
  })
  const changing = [1]
  expect(table.intern(changing, (value) => [...value])).toBe(0)
  changing.push(2)
  expect(table.intern(changing, (value) => [...value])).toBe(1)
  expect([table.at(0), table.at(1)]).toEqual([[1], [1, 2]])
})
