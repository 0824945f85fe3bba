import fc from 'fast-check'
import { expect, test } from 'vitest'
import { splitNonce, storedTransaction } from './transaction-nonce.ts'

test.for([
  ['pay 5', undefined, 'pay 5', 'pay 5'],
  ['pay 5', 2, 'pay 5 #2', 'pay 5 #2'],
  ['seat #7', undefined, 'seat #7 #0', 'seat #7'],
  ['seat #7', 2, 'seat #7 #2', 'seat #7 #2'],
  ['seat #0', undefined, 'seat #0 #0', 'seat #0'],
  ['seat#7', undefined, 'seat#7', 'seat#7'],
  ['seat #7\n', undefined, 'seat #7\n', 'seat #7\n'],
] as const)('%j with the nonce %s is stored as %j, or without a state as %j', (row) => {
  const [text, nonce, withState, withoutState] = row
  expect(storedTransaction({ text, nonce }, true)).toBe(withState)
  expect(storedTransaction({ text, nonce }, false)).toBe(withoutState)
})

test('a chain with a state gets back every text and nonce', () => {
  const text = fc.string({ unit: fc.constantFrom(' #', ' ', '#', '0', '7', 'a', '\n') })
  const nonce = fc.option(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), { nil: undefined })
  fc.assert(
    fc.property(fc.record({ text, nonce }), (given) => {
      expect(splitNonce(storedTransaction(given, true))).toEqual(given)
    }),
  )
})

test.for([0, -1, 1.5, 2 ** 53, Number.NaN, '2', null])('the nonce %j is refused', (nonce) => {
  expect(() => storedTransaction({ text: 'a', nonce: nonce as number }, true)).toThrow(RangeError)
})
