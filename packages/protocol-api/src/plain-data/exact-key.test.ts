import { expect, test } from 'vitest'
import { exactKey } from './exact-key.ts'
import { copyPlain } from './plain-content.ts'

const shared: number[] = []
const values = [
  [undefined, null, 0, -0, 0n, '0', '', Uint8Array.of(0), ['a', 'b'], ["a 1'b"], [[], 0], [[0]]],
  [{}, { a: undefined }, { a: 1, b: 2 }, { b: 2, a: 1 }, new Map([['a', undefined]])],
  [new Set([1, 2]), new Set([2, 1]), [1, 2], [shared, shared], [[], []]],
].flat()

test('values that a function can tell apart have different keys', () => {
  expect(new Set(values.map(exactKey)).size).toBe(values.length)
})

test('a copy has the key of its original', () => {
  expect(values.map((value) => exactKey(copyPlain(value)))).toEqual(values.map(exactKey))
})
