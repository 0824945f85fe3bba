import { expect, it } from 'vitest'
import { timeInText } from './time-text.ts'

it('parses a date and time with nanosecond precision', () => {
  const times: [string, bigint][] = [
    ['1970-01-01T00:00:00Z', 0n],
    ['2000-02-29T12:00:00.5Z', 951_825_600_500_000_000n],
    ['2000-03-01 00:00:00', 951_868_800_000_000_000n],
    ['2024-01-01T01:30:00.000000001+01:30', 1_704_067_200_000_000_001n],
    ['2023-12-31T22:30:00-01:30', 1_704_067_200_000_000_000n],
  ]
  for (const [text, time] of times) expect(timeInText(text)).toBe(time)
})

it('parses a quoted number, and rejects other text', () => {
  expect(timeInText(' 12.5 ')).toBe(12.5)
  expect(timeInText('1700000000000000001')).toBe(1_700_000_000_000_000_001n)
  for (const text of ['', 'now', '12:30', '2024-01-01']) expect(timeInText(text)).toBe(undefined)
})
