import { Random } from '@quorate/primitives/random'
import { describe, expect, test } from 'vitest'
import { Zipf } from './zipf.ts'

function counts(n: number, exponent: number, draws: number): number[] {
  const zipf = new Zipf(n, exponent)
  const random = new Random(5)
  const counted = new Array<number>(n).fill(0)
  for (let i = 0; i < draws; i++) {
    const index = zipf.draw(random)
    counted[index] = (counted[index] as number) + 1
  }
  return counted
}

describe("Zipf's law", () => {
  test.each([0, 0.9, 1, 2])('with exponent %d gives each index its weight', (exponent) => {
    const draws = 40_000
    const weights = Array.from({ length: 10 }, (_, index) => (index + 1) ** -exponent)
    const sum = weights.reduce((total, weight) => total + weight, 0)
    let chiSquare = 0
    for (const [index, count] of counts(10, exponent, draws).entries()) {
      const expected = (draws * (weights[index] as number)) / sum
      chiSquare += (count - expected) ** 2 / expected
    }
    expect(chiSquare).toBeLessThan(27.88) // 9 degrees of freedom, p = 0.001
  })

  test('with one index always draws it', () => {
    expect(counts(1, 0.9, 100)).toEqual([100])
  })
})
