import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatMessageName, parseMessageName } from './message-name.ts'

test('a message name gives the link, kind, ordinal and send time', () => {
  expect(parseMessageName('1>0:requestVote#2@152.5ms')).toEqual({
    from: 1,
    to: 0,
    message: 'requestVote',
    nth: 2,
    sentMicros: 152_500,
  })
})

test('every name survives a round trip', () => {
  const name = fc.record({
    from: fc.nat(9_999),
    to: fc.nat(9_999),
    message: fc.stringMatching(/^[a-zA-Z]\w{0,9}$/),
    nth: fc.integer({ min: 1, max: 50 }),
    sentMicros: fc.nat(10 ** 12),
  })
  fc.assert(
    fc.property(name, (one) => {
      expect(parseMessageName(formatMessageName(one))).toEqual(one)
    }),
  )
})

test.each(['', '1>0', '1>0:vote', '1>:vote@1s', '1>0:vote#@1s', '1>0:vote@1s+1s', '-1>0:vote@1s'])(
  "'%s' is not a message name",
  (text) => expect(parseMessageName(text)).toBeUndefined(),
)
