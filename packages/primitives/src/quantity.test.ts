import { expect, test } from 'vitest'
import { durationText, percentText, timeText } from './quantity.ts'

test.each([
  [0, undefined, '0%'],
  [0.004_32, undefined, '0.43%'],
  [0.07, undefined, '7%'],
  [1 / 3, undefined, '33.3%'],
  [2 / 3, { maxDecimals: 0 }, '67%'],
  [0.255, { maxDecimals: 2 }, '25.5%'],
  [0.255, { decimals: 2 }, '25.50%'],
  [0.000_005_91, { significantDigits: 2 }, '0.00059%'],
  [0.999, { significantDigits: 2 }, '100%'],
])('a share of %d with the precision %j is %s', (share, precision, text) => {
  expect(percentText(share, precision)).toBe(text)
})

test.each([
  [0.4, '0.4 ms'],
  [999, '999 ms'],
  [1_349, '1.35 s'],
  [119_000, '119 s'],
  [120_000, '2 min'],
  [3_430_000, '57 min'],
  [9_000_000, '2.5 h'],
  [172_800_000, '2 days'],
  [Number.NaN, '–'],
])('a duration of %d ms is %s', (durationMs, text) => {
  expect(durationText(durationMs)).toBe(text)
})

test('a small percentage or duration is not shown as zero', () => {
  expect([percentText(0.000_04), durationText(0.004)]).toEqual(['0.004%', '0.004 ms'])
})

test('timeText keeps trailing zeros, and is empty without a time', () => {
  expect([timeText(250_000), timeText(1, 6), timeText(undefined)]).toEqual([
    '0.250 s',
    '0.000001 s',
    '',
  ])
})
