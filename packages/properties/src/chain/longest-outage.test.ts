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
  'an outage hardly ever lasts %i blocks, if that is the number of confirmations',
  (confirmations) => {
    const chance = chanceOf(confirmations, longestOutageSpacings(confirmations))
    expect(chance).toBeLessThan(1e-6)
    // The outage must not be so short that chaos tests nothing.
    expect(chance).toBeGreaterThan(1e-9)
  },
)

test('more confirmations tolerate a longer outage', () => {
  expect(longestOutageSpacings(6)).toBeCloseTo(0.22, 2)
  expect(longestOutageSpacings(20)).toBeCloseTo(3.69, 2)
})
