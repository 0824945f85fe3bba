import { expect, test } from 'vitest'
import { LatencyHistogram } from '../../simulation/latency-histogram.ts'
import { withWaiting } from './client-latency.ts'

test('an outstanding operation counts once it exceeds p99, and finished ones are unchanged', () => {
  const ended = new LatencyHistogram()
  for (let i = 0; i < 1_000; i++) ended.record(100)
  const { latency, stillWaiting } = withWaiting(ended, [5, 99, 100, 7_000, 9_000])
  expect([latency.count, latency.maxMicros, stillWaiting]).toEqual([1_002, 9_000, 2])
  expect([ended.count, ended.maxMicros]).toEqual([1_000, 100])
  expect(withWaiting(new LatencyHistogram(), [5]).stillWaiting).toBe(1)
  expect(withWaiting(new LatencyHistogram(), []).latency.count).toBe(0)
})
