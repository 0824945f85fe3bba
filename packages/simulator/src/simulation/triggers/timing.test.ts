import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatTiming, parseTiming, type Timing } from './timing.ts'

const triggers = ['elected', 'restarted', 'received-requestVote', 'wrote-vote']

const link = fc.record({
  micros: fc.option(fc.nat(10_000_000), { nil: undefined }),
  trigger: fc.constantFrom(...triggers),
  isSameNode: fc.boolean(),
})
const timing: fc.Arbitrary<Timing> = fc.oneof(
  fc.record({ atMicros: fc.nat(10_000_000) }, { noNullPrototype: true }),
  fc.tuple(fc.array(link, { minLength: 1, maxLength: 4 }), fc.boolean()).map(([links, repeats]) => {
    const waits = links.flatMap(({ micros, trigger, isSameNode }, i) => [
      ...(micros === undefined ? [] : [micros]),
      { trigger, isSameNode: isSameNode && i > 0 },
    ])
    return { atMicros: 0, chain: { waits, repeats } }
  }),
)

test('every timing survives a round trip, also in lower case', () => {
  fc.assert(
    fc.property(timing, (value) => {
      expect(parseTiming(formatTiming(value), triggers)).toEqual(value)
      expect(parseTiming(formatTiming(value).toLowerCase(), triggers)).toEqual(value)
    }),
  )
})

test('any text either gets a one-line error or parses to a timing that can be formatted', () => {
  const piece = fc.constantFrom('every:', 'it:', ',', '5ms', '0s', 'x', '-', '', ...triggers)
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 6 }), (pieces) => {
      let read: Timing
      try {
        read = parseTiming(pieces.join(''), triggers)
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError)
        expect((error as Error).message).not.toContain('\n')
        return
      }
      expect(parseTiming(formatTiming(read), triggers)).toEqual(read)
    }),
    { numRuns: 500 },
  )
})

test.each([
  ['elcted', 'this run has elected, restarted, received-KIND, wrote-KIND (Did you mean elected?)'],
  ['received-ping', 'this run has received-requestVote'],
  ['every:0s', 'would repeat without a pause'],
  ['1s,5ms', 'two times in a row'],
  ['1,5s', "'1' is not a time"],
  ['it:elected', 'needs an earlier trigger'],
  ['elected,', "'' is not a time"],
])('%s is rejected', (text, message) => {
  expect(() => parseTiming(text, triggers)).toThrow(message)
})
