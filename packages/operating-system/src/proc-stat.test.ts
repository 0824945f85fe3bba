import { expect, test } from 'vitest'
import { parseProcStat } from './proc-stat.ts'

test('finds the fields after a name with spaces and parentheses', () => {
  const text = '42 (a) R (b) S 7 42 42 0 -1 4194304 90 0 0 0 120 30 200 50 20 0 1 0 98765 5000\n'
  expect(parseProcStat(text)).toEqual({
    state: 'S',
    parentPid: 7,
    processorSeconds: 1.5,
    childrenSeconds: 2.5,
    startTicks: 98765,
  })
})
