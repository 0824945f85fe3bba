import { fromHex, toHex } from '@quorate/primitives/hex'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { ScriptFlag } from './script-flags.ts'
import { checkSignatureEncoding, readPublicKey, readSignature } from './signature-encoding.ts'

const one = '00'.repeat(31)
const strict = new Set<ScriptFlag>(['DERSIG'])

describe('signatures', () => {
  test('strict DER is parsed correctly', () => {
    const number = fc.uint8Array({ minLength: 1, maxLength: 31 }).filter(([first = 0]) => first > 0)
    fc.assert(
      fc.property(number, number, (r, s) => {
        const integers = [r, s].map((digits) => {
          const padded = (digits[0] as number) >= 0x80 ? [0, ...digits] : [...digits]
          return [2, padded.length, ...padded]
        })
        const body = integers.flat()
        const der = Uint8Array.of(0x30, body.length, ...body)
        const expected = [r, s].map((digits) => toHex(digits).padStart(64, '0')).join('')
        expect(toHex(readSignature(der) ?? new Uint8Array(0))).toBe(expected)
        expect(() => checkSignatureEncoding(Uint8Array.of(...der, 1), strict)).not.toThrow()
      }),
    )
  })

  test.each([
    ['a wrong sequence length', '3000020101020102'],
    ['a long-form sequence length', '308106020101020102'],
    ['an integer with leading zeros', '30080203000001020102'],
    ['a long-form integer length', '300702810101020102'],
    ['a length with leading zeros', '300902840000000101020102'],
    ['trailing bytes', '3006020101020102ffff'],
  ])('%s is parsed, as in old blocks, but is not strict DER', (_, der) => {
    expect(toHex(readSignature(fromHex(der)) ?? new Uint8Array(0))).toBe(`${one}01${one}02`)
    expect(() => checkSignatureEncoding(fromHex(`${der}01`), strict)).toThrow('SIG_DER')
  })

  test.each([
    '',
    '30',
    '3006',
    '31060201010201',
    '300602010102',
    '30060301010201',
    '30060201010205ff',
  ])('%s is not a signature', (der) => {
    expect(readSignature(fromHex(der))).toBeUndefined()
  })

  test('a number out of range for the curve is not a valid signature', () => {
    const order = 'fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141'
    expect(readSignature(fromHex(`3026022101${order}020101`))).toBeUndefined()
  })

  test('arbitrary bytes are parsed or rejected', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
        const der = Uint8Array.of(0x30, bytes.length, 2, ...bytes)
        expect([undefined, 64]).toContain(readSignature(der)?.length)
      }),
    )
  })
})

test('the parity prefix of a hybrid key must match its y coordinate', () => {
  const x = '11'.repeat(32)
  const even = `${'22'.repeat(31)}20`
  const odd = `${'22'.repeat(31)}21`
  expect(readPublicKey(fromHex(`06${x}${even}`))).toEqual(fromHex(`04${x}${even}`))
  expect(readPublicKey(fromHex(`07${x}${odd}`))).toEqual(fromHex(`04${x}${odd}`))
  expect(readPublicKey(fromHex(`06${x}${odd}`))).toBeUndefined()
  expect(readPublicKey(fromHex(`05${x}${even}`))).toBeUndefined()
  expect(readPublicKey(fromHex(`04${x}`))).toBeUndefined()
})
