import fc from 'fast-check'
import { expect, test } from 'vitest'
import { medianTimePast } from './median-time.ts'

const historyOf = (times: readonly number[], firstHeight = 0) => ({
  firstHeight,
  timeAt: (height: number) => times[height - firstHeight] as number,
})

test('the median is over eleven blocks, whatever their order', () => {
  const times = [0, 0, 0, 50, 10, 40, 20, 30, 60, 110, 100, 90, 80, 70]
  expect(medianTimePast(historyOf(times), 13)).toBe(60)
})

test('near genesis it uses the available blocks, and takes the later of two middle values', () => {
  const times = [5, 3, 8, 1]
  expect(medianTimePast(historyOf(times), 0)).toBe(5)
  expect(medianTimePast(historyOf(times), 1)).toBe(5)
  expect(medianTimePast(historyOf(times), 2)).toBe(5)
  expect(medianTimePast(historyOf(times), 3)).toBe(5)
})

const fourBytes = fc.integer({ min: 0, max: 0xffff_ffff })

test('it is the middle of the sorted times', () => {
  fc.assert(
    fc.property(fc.array(fourBytes, { minLength: 1, maxLength: 30 }), (times) => {
      const last = times.slice(-11).sort((a, b) => a - b)
      expect(medianTimePast(historyOf(times), times.length - 1)).toBe(last[last.length >> 1])
    }),
  )
})

test('with the oldest timestamps unknown, it is no later than the true median', () => {
  fc.assert(
    fc.property(
      fc.array(fourBytes, { minLength: 12, maxLength: 30 }),
      fc.integer({ min: 1, max: 29 }),
      (times, from) => {
        const first = Math.min(from, times.length - 1)
        const height = times.length - 1
        const whole = medianTimePast(historyOf(times), height)
        const part = medianTimePast(historyOf(times.slice(first), first), height)
        if (height - first >= 10) expect(part).toBe(whole)
        else expect(part).toBeLessThanOrEqual(whole)
      },
    ),
  )
})

test('without a header there is no median', () => {
  expect(() => medianTimePast(historyOf([], 0), -1)).toThrow(RangeError)
})
