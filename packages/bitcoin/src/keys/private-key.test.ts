import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodePrivateKey, encodePrivateKey, keyPairOf } from './private-key.ts'

test('a private key round-trips through WIF', () => {
  const bytes = fc.uint8Array({ minLength: 32, maxLength: 32 }).filter(([first = 0]) => first < 255)
  fc.assert(
    fc.property(bytes, fc.boolean(), (privateKey, compressed) => {
      fc.pre(privateKey.some((byte) => byte > 0))
      const pair = keyPairOf(privateKey, compressed)
      expect(decodePrivateKey(encodePrivateKey(pair))).toEqual(pair)
    }),
    { numRuns: 30 },
  )
})

test('private key 1 has its well-known encoding', () => {
  const one = keyPairOf(Uint8Array.from({ length: 32 }, (_, i) => Number(i === 31)))
  expect(encodePrivateKey(one)).toBe('cMahea7zqjxrtgAbB7LSGbcQUr1uX1ojuat9jZodMN87JcbXMTcA')
})

test.each([
  [
    'KwDiBf89QgGbjEhKnhXJuH7LrciVrZi3qYjgd9M7rFU73sVHnoWn',
    "this is a private key of Bitcoin's main network",
  ],
  [
    'cMahea7zqjxrtgAbB7LSGbcQUr1uX1ojuat9jZodMN87JcbXMTcB',
    'the private key is mistyped: its checksum is wrong',
  ],
  ['mfWxJ45yp2SFn7UciZyNpvDKrzbhyfKrY8', 'this is not a private key: its length is wrong'],
  ['', 'the private key is mistyped: its checksum is wrong'],
])('%s is refused: %s', (text, reason) => {
  expect(() => decodePrivateKey(text)).toThrow(reason)
})
