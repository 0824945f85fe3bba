import { expect, test } from 'vitest'
import { judge } from './testing/judge.ts'

test.each([41, 241])(
  'a naive checker refutes no claim about 200 protocols from seed %i',
  async (seed) => {
    const { judged, skipped, refuted } = await judge(seed, seed + 199)
    expect(refuted).toEqual([])
    expect(judged).toBeGreaterThan(250)
    expect(skipped.length, skipped.join('\n')).toBeLessThan(judged / 10)
  },
)
