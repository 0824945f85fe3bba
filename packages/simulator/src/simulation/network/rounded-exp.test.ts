import { exp, ln } from '@quorate/primitives/exact-math'
import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { roundedExp } from './rounded-exp.ts'

test('it agrees with the plain formula, also halfway between two integers', () => {
  const random = new Random(1)
  const wrong: number[][] = []
  for (let turn = 0; turn < 100_000; turn++) {
    const added = random.pick([0, 10_000])
    const scale = random.pick([1, 6_000, 300_000, 1e9])
    const drawn = random.exponential(2)
    const halfway = ln((Math.ceil(scale * exp(drawn)) + 0.5) / scale)
    for (const x of [drawn, halfway]) {
      const plain = Math.floor(added + scale * exp(x) + 0.5)
      if (roundedExp(added, scale, x) !== plain) wrong.push([added, scale, x])
    }
  }
  expect(wrong.slice(0, 3)).toEqual([])
})
