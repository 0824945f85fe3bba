import { expect, test } from 'vitest'
import { nextBlockTimeMs } from './next-block-time.ts'

const intervalMs = 10_000

test.each([0.01, 1, 40])('at a constant rate, an effort of %d takes effort / rate', (effort) => {
  expect(nextBlockTimeMs(() => 2, 500, effort, intervalMs)).toBeCloseTo(500 + effort * 5_000, 6)
})

test.each([
  [1, 1_000, 20_000 + 10],
  [1, 0.25, 20_000 + 40_000],
])(
  'a step from %d to %d is found to within 0.2% of an expected block',
  (before, after, expectedMs) => {
    const rateAt = (atMs: number) => (atMs < 20_000 ? before : after)
    const errorMs = Math.abs(nextBlockTimeMs(rateAt, 0, 3, intervalMs) - expectedMs)
    // A jump is also located only to a thousandth of an interval.
    expect(errorMs).toBeLessThanOrEqual(intervalMs * (0.002 / after + 0.001))
  },
)

test('a step after the block is found changes nothing', () => {
  expect(nextBlockTimeMs((atMs) => (atMs < 20_000 ? 1 : 1e6), 0, 1.5, intervalMs)).toBe(15_000)
})

test.each([0.1, 1, 8])('a rate that grows exponentially is integrated (effort %d)', (effort) => {
  const foundMs = nextBlockTimeMs((atMs) => Math.exp(atMs / intervalMs), 0, effort, intervalMs)
  expect(foundMs / (intervalMs * Math.log(1 + effort))).toBeCloseTo(1, 2)
})

test('a very long wait takes few calls', () => {
  let calls = 0
  const rateAt = () => {
    calls += 1
    return 1e-9
  }
  expect(nextBlockTimeMs(rateAt, 0, 1, intervalMs) / 1e13).toBeCloseTo(1, 6)
  expect(calls).toBeLessThan(50)
})
