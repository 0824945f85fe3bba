import fc from 'fast-check'
import { expect, test } from 'vitest'
import { fromHex, toHex } from './hex.ts'

test('encodes and decodes hex as Node.js does', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 2_500, size: 'max' }), (bytes) => {
      expect(toHex(bytes)).toBe(Buffer.from(bytes).toString('hex'))
      expect(fromHex(toHex(bytes))).toEqual(bytes)
      expect(fromHex(toHex(bytes).toUpperCase())).toEqual(bytes)
    }),
  )
})

test('an odd number of digits is rejected', () => {
  expect(() => fromHex('abc')).toThrow(
    new RangeError('3 hexadecimal digits do not make whole bytes'),
  )
})

test('a character that is not a hex digit is rejected with its position', () => {
  expect(() => fromHex('00fg')).toThrow(
    new RangeError("'g' at place 3 is no hexadecimal digit (0 to 9, a to f)"),
  )
  for (const text of ['@0', '`0', 'G0', '/0', ':0', ' 0', '0x']) {
    expect(() => fromHex(text), text).toThrow(RangeError)
  }
})
