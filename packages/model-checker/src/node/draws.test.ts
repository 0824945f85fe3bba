import { expect, test } from 'vitest'
import { Draws } from './draws.ts'

test('enumerates every combination of draws, even if one draw depends on another', () => {
  const draws = new Draws([0.2, 0.7])
  const seen: (readonly number[])[] = []
  do {
    // Draws again only after the first value.
    if (draws.next() === 0.2) draws.next()
    seen.push(draws.drawn())
  } while (draws.another())
  expect(seen).toEqual([[0.2, 0.2], [0.2, 0.7], [0.7]])
})

test('a step without draws has one combination', () => {
  const draws = new Draws([0, 0.5])
  expect(draws.drawn()).toEqual([])
  expect(draws.another()).toBe(false)
})

test('the same combination can be repeated', () => {
  const draws = new Draws([0.1, 0.6])
  draws.next()
  draws.another()
  expect(draws.next()).toBe(0.6)
  draws.rewind()
  expect(draws.next()).toBe(0.6)
  expect(draws.another()).toBe(false)
})

test('values outside the range of a draw are rejected', () => {
  expect(() => new Draws([1])).toThrow(new RangeError('a draw of 1: must be in [0, 1)'))
  expect(() => new Draws([])).toThrow(new RangeError('draws: at least one value must be given'))
})

test('only the first draws of a step branch, if there is a limit', () => {
  const draws = new Draws([0, 0.5], 2)
  const combinations: string[] = []
  do combinations.push([draws.next(), draws.next(), draws.next()].join())
  while (draws.another())
  expect(combinations).toEqual(['0,0,0', '0,0.5,0', '0.5,0,0', '0.5,0.5,0'])
})
