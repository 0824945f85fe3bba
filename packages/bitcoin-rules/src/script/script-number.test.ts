import { fromHex, toHex } from '@quorate/primitives/hex'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { decodeNumber, encodeNumber, isTrue } from './script-number.ts'

describe('Script numbers', () => {
  test.each([
    [0, ''],
    [-0, ''],
    [1, '01'],
    [-1, '81'],
    [127, '7f'],
    [128, '8000'],
    [-128, '8080'],
    [255, 'ff00'],
    [-255, 'ff80'],
    [2_147_483_647, 'ffffff7f'],
    [-2_147_483_648, '0000008080'],
  ])('%d is encoded as %s', (value, bytes) => {
    expect(toHex(encodeNumber(value))).toBe(bytes)
  })

  test('the encoding round-trips, and is minimal', () => {
    fc.assert(
      fc.property(fc.integer({ min: -(2 ** 39) + 1, max: 2 ** 39 - 1 }), (value) => {
        expect(decodeNumber(encodeNumber(value), true, 5)).toBe(value)
      }),
    )
  })

  test.each(['00', '80', '0100', '0180', 'ff7f00'])('%s is not minimally encoded', (bytes) => {
    expect(() => decodeNumber(fromHex(bytes), true)).toThrow('UNKNOWN_ERROR')
    expect(() => decodeNumber(fromHex(bytes), false)).not.toThrow()
  })

  test('an operand has at most four bytes', () => {
    expect(() => decodeNumber(fromHex('0000000001'), false)).toThrow('UNKNOWN_ERROR')
  })

  test.each([
    ['', false],
    ['00', false],
    ['0080', false],
    ['80', false],
    ['8000', true],
    ['0001', true],
  ])('%s counts as true: %s', (bytes, expected) => {
    expect(isTrue(fromHex(bytes))).toBe(expected)
  })
})
