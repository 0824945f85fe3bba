import fc from 'fast-check'
import { expect, test } from 'vitest'
import { uniteEnvelopes } from './in-flight.ts'

const envelope = fc.nat(9)
const ascending = (list: Iterable<number>) => [...list].sort((left, right) => left - right)

test('the envelopes of a set network are the union of those in flight and those sent', () => {
  // A step may send the same message twice. Both lists stand between other words, which must not be read.
  const cases = [fc.uniqueArray(envelope), fc.array(envelope), envelope] as const
  fc.assert(
    fc.property(...cases, (inFlight, sent, other) => {
      const wordsOf = (list: number[]) => Int32Array.of(other, ...ascending(list), other)
      const into = new Int32Array(20)
      const stop = 1 + inFlight.length
      const count = uniteEnvelopes(
        into,
        3,
        wordsOf(inFlight),
        1,
        stop,
        wordsOf(sent),
        1,
        sent.length,
      )
      expect([...into.subarray(3, 3 + count)]).toEqual(ascending(new Set([...inFlight, ...sent])))
    }),
  )
})
