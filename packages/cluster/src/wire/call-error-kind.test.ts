import { refusals } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { errorPhrases, hasKind } from './call-error-kind.ts'
import { failures } from './method.ts'

test('the phrases are those that released clients look for', () => {
  expect(Object.values(errorPhrases)).toEqual(
    expect.arrayContaining([
      'not leader',
      'takes no transactions in its role',
      'too many',
      'quorate get reads its state',
    ]),
  )
})

test.for([
  [failures.tooMany().message, 'overloaded'],
  [refusals.invalidToken[1], 'invalidToken'],
  [refusals.userEmpty[1], 'anonymous'],
] as const)("etcd's message '%s' has the kind %s", ([message, kind]) => {
  expect(hasKind(message, kind)).toBe(true)
})
