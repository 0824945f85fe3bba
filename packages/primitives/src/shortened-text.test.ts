import { expect, test } from 'vitest'
import { fitted, shortened } from './shortened-text.ts'

test('a text is shortened only if it is too long, and only a fitted one counts its ellipsis', () => {
  expect([shortened('abc', 3), shortened('abcd', 3)]).toEqual(['abc', 'abc…'])
  expect([fitted('abc', 3), fitted('abcd', 3)]).toEqual(['abc', 'ab…'])
})

test('a cut leaves no half of a surrogate pair', () => {
  expect(shortened('a😀', 2).isWellFormed()).toBe(true)
})
