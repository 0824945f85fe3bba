import {
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
} from '@quorate/bitcoin-rules/script'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { AddressError, addressOf, scriptOfAddress } from './address.ts'

const hash = fc.uint8Array({ minLength: 20, maxLength: 20 })
const anyScript = fc.oneof(
  hash.map(payToPublicKeyHash),
  hash.map(payToScriptHash),
  hash.map((program) => payToWitnessProgram({ version: 0, program })),
  fc
    .record({
      version: fc.integer({ min: 1, max: 16 }),
      program: fc.uint8Array({ minLength: 2, maxLength: 40 }),
    })
    .map(payToWitnessProgram),
)

describe('addresses', () => {
  test('a script round-trips through its address', () => {
    const network = fc.constantFrom('regtest' as const, 'testnet' as const, 'signet' as const)
    fc.assert(
      fc.property(anyScript, network, (script, each) => {
        const address = addressOf(script, each) ?? ''
        expect(Buffer.from(scriptOfAddress(address, each))).toEqual(Buffer.from(script))
      }),
    )
  })

  test('a changed character is detected, and arbitrary text is rejected with a reason', () => {
    fc.assert(
      fc.property(anyScript, fc.nat(), fc.constantFrom(...'qpz1Ab'), (script, at, letter) => {
        const address = addressOf(script, 'regtest') ?? ''
        const index = at % address.length
        const changed = address.slice(0, index) + letter + address.slice(index + 1)
        if (changed !== address)
          expect(() => scriptOfAddress(changed, 'regtest')).toThrow(AddressError)
      }),
    )
    fc.assert(
      fc.property(fc.string({ maxLength: 200 }), (text) => {
        expect(() => scriptOfAddress(text, 'regtest')).toThrow(AddressError)
      }),
    )
  })

  test('a non-standard script has no address', () => {
    expect(addressOf(Uint8Array.of(0x51), 'regtest')).toBeUndefined()
    expect(addressOf(Uint8Array.of(0x6a, 1, 2), 'regtest')).toBeUndefined()
    expect(addressOf(Uint8Array.of(0, 2, 1, 1), 'regtest')).toBeUndefined()
  })

  // Test vectors from BIP350.
  test.each([
    [
      'tb1qrp33g0q5c5txsp9arysrx4k6zdkfs4nce4xj0gdcccefvpysxf3q0sl5k7',
      '00201863143c14c5166804bd19203356da136c985678cd4d27a1b8c6329604903262',
    ],
    [
      'tb1qqqqqp399et2xygdj5xreqhjjvcmzhxw4aywxecjdzew6hylgvsesrxh6hy',
      '0020000000c4a5cad46221b2a187905e5266362b99d5e91c6ce24d165dab93e86433',
    ],
    [
      'tb1pqqqqp399et2xygdj5xreqhjjvcmzhxw4aywxecjdzew6hylgvsesf3hn0c',
      '5120000000c4a5cad46221b2a187905e5266362b99d5e91c6ce24d165dab93e86433',
    ],
  ])('%s pays to %s', (address, script) => {
    expect(Buffer.from(scriptOfAddress(address, 'testnet')).toString('hex')).toBe(script)
    expect(addressOf(Buffer.from(script, 'hex'), 'signet')).toBe(address)
    expect(scriptOfAddress(address.toUpperCase(), 'testnet')).toEqual(
      scriptOfAddress(address, 'testnet'),
    )
  })

  test.each([
    [
      'tb1z0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqglt7rf',
      'the checksum is that of bech32, which version 2 does not use',
    ],
    [
      'tb1q0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vq24jc47',
      'the checksum is that of bech32m, which version 0 does not use',
    ],
    ['tb1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vq47Zagq', 'the address is mistyped'],
    [
      'tb1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vpggkg4j',
      'the address has a wrong length',
    ],
    [
      'tc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vq5zuyut',
      'addresses of testnet begin with tb1, not with tc1',
    ],
    ['', 'the address is mistyped'],
  ])('%s is refused: %s', (address, reason) => {
    expect(() => scriptOfAddress(address, 'testnet')).toThrow(reason)
  })

  test.each([
    'BC1QW508D6QEJXTDG4Y5R3ZARVARY0C5XW7KV8F3T4',
    'bc1p0xlxvlhemja6c4dqv22uapctqupfhlxm9h8z3k2e72q4k9hcz7vqzk5jj0',
    '1A1zP1eP5QGefi2DMPTfTL5SLmv7DivfNa',
    '3P14159f73E4gFr7JterCCQh9QjiTjiZrG',
  ])('%s is a mainnet address, and is rejected with a reason', (address) => {
    expect(() => scriptOfAddress(address, 'regtest')).toThrow(
      "this is an address of Bitcoin's main network, where coins are worth money: only test networks are served here",
    )
  })
})
