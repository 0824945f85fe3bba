import { expect, test } from 'vitest'
import { percentText } from './quantity.ts'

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
