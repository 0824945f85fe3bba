import { expect, test } from 'vitest'
import { doubt, examined, judge, statusOf } from './verdict.ts'

const [some, none] = [{ examined: examined(1_412, 'read') }, { examined: examined(0, 'read') }]

test('held needs a finding that examined something', () => {
  expect(judge([]).verdict).toBe('inconclusive')
  expect(judge([none, doubt(undefined)], 'add reads')).toEqual({
    verdict: 'inconclusive',
    because: 'add reads',
  })
  expect(judge([none, some])).toEqual({ verdict: 'held' })
})

test('a violation outranks a check that gave up, which outranks any evidence', () => {
  expect(judge([some, doubt('limit')])).toEqual({ verdict: 'inconclusive', because: 'limit' })
  expect(judge([doubt('limit'), { ...none, violation: '' }]).verdict).toBe('violated')
})

test('a property shows what it examined', () => {
  expect([some, none].map((one) => `${statusOf(one)}: ${one.examined.text}`)).toEqual([
    'held: 1,412 reads',
    'not exercised: no reads',
  ])
})
