import { expect, test } from 'vitest'
import { expectedWork, type WorkByDepth } from './expected-work.ts'

/** The sizes of the levels in a search of Paxos with two proposals. */
const withoutFaults = [
  35, 64, 123, 243, 470, 1044, 2206, 4271, 7302, 12263, 20868, 33563, 48293, 63022, 76210, 82143,
  71604, 44433, 16505, 2565,
]
const withCrash = [
  43, 75, 126, 282, 672, 1444, 3038, 6576, 13849, 26599, 47027, 80258, 135046, 215945, 315527,
  421078, 522458, 594835, 585438, 461833, 272304, 111814, 28554, 3417, 99,
]
/** The first levels of the same world with a timeout, which has far more than five million states. */
const withTimeout = [51, 84, 174, 503, 1490, 4121, 10860, 27865, 70574]

function searchOf(levels: readonly number[]): WorkByDepth {
  let states = 0
  return levels.map((size) => {
    states += size
    return { states, runs: Math.ceil(Math.sqrt(states)) }
  })
}

test.each([
  ['without faults', withoutFaults, []],
  ['with a crash', withCrash, [searchOf(withoutFaults)]],
])('at no depth is the estimate for a world %s much too high', (_, levels, smaller) => {
  const search = searchOf(levels)
  const estimates = search.map((_, depth) => expectedWork(search.slice(0, depth + 1), smaller))
  const ratios = estimates.map(({ states }) => states / (search.at(-1)?.states as number))
  expect(Math.max(...ratios)).toBeLessThan(1.2)
  expect(ratios.at(-1)).toBeCloseTo(1)
})

test('the first 120,000 states show that a world has more than five million', () => {
  expect(expectedWork(searchOf(withTimeout), []).states).toBeGreaterThan(5e6)
})

test('a world that is ten times a finished world at one depth is expected to be nearly so in all', () => {
  const smaller = searchOf([1000, 1000, 1000, 500_000])
  const search = searchOf([10_000, 10_000, 10_000])
  expect(expectedWork(search, []).states).toBeLessThan(100_000)
  expect(expectedWork(search, [smaller]).states).toBe(0.75 * 5_030_000)
})

test('the first few states lead to no estimate', () => {
  expect(expectedWork(searchOf([1, 20, 400]), [])).toEqual({ states: 0, runs: 0 })
})
