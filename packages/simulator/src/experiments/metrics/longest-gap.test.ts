import { expect, test } from 'vitest'
import { LongestGap } from './longest-gap.ts'

test.for([
  [[], 7],
  [[4, 5], 5],
  [[4, 9], 5],
  [[8], 5],
] as const)('the longest gap among %j may touch the start or the end', ([times, longest]) => {
  const gap = new LongestGap(3)
  for (const at of times) gap.add(at)
  expect(gap.until(10)).toBe(longest)
})
