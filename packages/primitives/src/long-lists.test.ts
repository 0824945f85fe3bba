import { describe, expect, test } from 'vitest'
import { addAll, maxOf, minOf } from './long-lists.ts'

describe('lists that are too long to spread as arguments', () => {
  const length = 500_000
  const numbers = Array.from({ length }, (_, i) => (i * 7_919) % length)

  test('have a maximum and a minimum', () => {
    expect([minOf(numbers), maxOf(numbers)]).toEqual([0, length - 1])
    expect(maxOf(numbers, length)).toBe(length)
  })

  test('can be appended to other lists', () => {
    const list = [-1]
    addAll(list, numbers)
    expect(list).toHaveLength(length + 1)
    expect(list.at(-1)).toBe(numbers.at(-1))
  })
})

test('an empty list has no maximum or minimum', () => {
  expect([maxOf([]), maxOf([], 3), minOf([])]).toEqual([-Infinity, 3, Infinity])
})
