import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { PairMap } from './pair-map.ts'

test('agrees with a Map while it grows, also for negative and extreme keys', () => {
  const random = new Random(1)
  const draw = () => random.pick([0, -1, 2 ** 31 - 1, -(2 ** 31), random.below(60)])
  const map = new PairMap<string>()
  const expected = new Set<string>()
  for (let i = 0; i < 20_000; i += 1) {
    const [first, second] = [draw(), draw()]
    const key = `${first} ${second}`
    expect(map.get(first, second)).toBe(expected.has(key) ? key : undefined)
    if (!expected.has(key)) map.add(key, first, second)
    expected.add(key)
  }
  expect(map.values).toEqual([...expected])
})

test('numbers its keys in order of insertion, and a single integer is paired with 0', () => {
  const map = new PairMap<string>()
  map.add('a', 0)
  map.add('b', 0, 1)
  expect([map.indexOf(0, 0), map.indexOf(0, 1), map.indexOf(1)]).toEqual([0, 1, -1])
})
