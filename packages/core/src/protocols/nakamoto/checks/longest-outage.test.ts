import { expect, test } from 'vitest'
import { longestOutageSpacings } from './longest-outage.ts'

/** The probability of finding at least this many blocks, given the expected number. */
function chanceOf(atLeast: number, expected: number): number {
  let sum = 0
  let chance = Math.exp(-expected)
  for (let blocks = 0; blocks < atLeast + 200; blocks += 1) {
    if (blocks >= atLeast) sum += chance
    chance *= expected / (blocks + 1)
  }
  return sum
}

test.each([1, 2, 6, 20])(
  'in an outage hardly ever as many as %i blocks are found, where so many confirm',
  (confirmations) => {
    const chance = chanceOf(confirmations, longestOutageSpacings(confirmations))
    expect(chance).toBeLessThan(1e-6)
    // Not so short either that chaos would try nothing.
    expect(chance).toBeGreaterThan(1e-9)
  },
)

test('more confirmations bear a longer outage', () => {
  expect(longestOutageSpacings(6)).toBeCloseTo(0.22, 2)
  expect(longestOutageSpacings(20)).toBeCloseTo(3.69, 2)
})
