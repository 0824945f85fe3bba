import { expect, test } from 'vitest'
import { judge } from './testing/judge.ts'

test('a naive checker refutes no claim about 40 random protocols', async () => {
  const { judged, skipped, refuted } = await judge(1, 40)
  expect(refuted).toEqual([])
  expect(judged).toBeGreaterThan(50)
  expect(skipped.length, skipped.join('\n')).toBeLessThan(judged / 10)
})
