import { expect, test } from 'vitest'
import { parseFlagValues } from './flag-values.ts'

test('a program may give the kinds of random fault as a list', () => {
  expect(parseFlagValues({ protocol: 'raft', randomFaults: ['crash', 'partition'] })).toEqual({
    protocol: 'raft',
    randomFaults: 'crash,partition',
  })
})
