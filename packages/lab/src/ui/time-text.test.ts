import { expect, test } from 'vitest'
import { clockText, seconds, timeTicks } from './time-text.ts'

const labels = (endSeconds: number) => timeTicks(endSeconds * 1e6).map(({ text }) => text)

test('all labels of a timeline have the same format', () => {
  expect(labels(2)).toEqual(['0 s', '0.5', '1.0', '1.5', '2.0'])
  expect(labels(1_020)).toEqual(['0 s', '200', '400', '600', '800', '1000'])
  expect(labels(3_600).slice(0, 3)).toEqual(['0:00:00', '0:10:00', '0:20:00'])
})

test('a time is in seconds during the first hour, unless it is listed with later times', () => {
  expect([seconds(700e6, 1), seconds(3_700e6, 1)]).toEqual(['700.0 s', '1:01:40'])
  expect(clockText(480e6, 3, 7_200e6)).toBe('0:08:00')
})
