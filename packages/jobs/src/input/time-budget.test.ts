import { expect, test } from 'vitest'
import { budgetSecondsOf } from './time-budget.ts'

test('a budget takes each example of its own error message', () => {
  expect(() => budgetSecondsOf('10ms')).toThrow('such as 30s, 10m or 1h')
  expect(['30s', '10m', '1h'].map(budgetSecondsOf)).toEqual([30, 600, 3600])
})
