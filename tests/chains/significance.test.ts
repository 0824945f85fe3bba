import { Random } from 'quorate'
import { expect, test } from 'vitest'
import { isPositive, refutesChance, sampleCount } from './testing/significance.ts'

test('a true chance is not refuted, even if it is tested after every race', () => {
  const random = new Random(1)
  for (const chance of [0.001, 0.05, 0.5]) {
    let [wins, isRefuted] = [0, false]
    for (let races = 1; races <= 5_000; races++) {
      if (random.bernoulli(chance)) wins++
      isRefuted ||= refutesChance(wins, races, chance)
    }
    expect(isRefuted).toBe(false)
  }
})

test('many wins refute a small chance, but one win does not', () => {
  expect(refutesChance(12, 30, 0.01)).toBe(true)
  expect(refutesChance(1, 30, 0.001)).toBe(false)
})

test('a mean is positive only if it stands out from the noise, in a full set of samples', () => {
  const samples = (center: number) =>
    Array.from({ length: sampleCount }, (_, index) => center + (index % 2 ? 1 : -1))
  expect(isPositive(samples(1))).toBe(false)
  expect(isPositive(samples(3))).toBe(true)
  expect(isPositive(samples(3).slice(1))).toBe(false)
})
