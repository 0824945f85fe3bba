import { fromHex } from '@quorate/primitives/hex'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { input } from '../testing/sample-blocks.ts'
import { Transaction } from '../transaction.ts'
import { mempoolScriptFlags } from './script-flags.ts'
import { countSignatureOperations, signatureCostOf } from './sigop-count.ts'

const twoOfThree = `52${`21${'02'.repeat(33)}`.repeat(3)}53ae`
const hash20 = 'aa'.repeat(20)
const hash32 = 'bb'.repeat(32)
const coin = `${'1'.repeat(64)}:0`

/** Returns the sigop cost of spending a coin with this script. */
function cost(scriptPubKey: string, scriptSig: string, witness: readonly string[] = []) {
  const transaction = new Transaction({
    version: 2,
    inputs: [input(coin, { unlockingScript: fromHex(scriptSig), witness: witness.map(fromHex) })],
    outputs: [],
    lockTime: 0,
  })
  return signatureCostOf(
    transaction,
    [{ value: 1, lockingScript: fromHex(scriptPubKey) }],
    mempoolScriptFlags,
  )
}

describe('signature operations that depend on the spent coins', () => {
  test('a redeem script: each counts four, a multisig as its keys', () => {
    expect(cost(`a914${hash20}87`, `00${'4c69'}${twoOfThree}`)).toBe(12)
  })

  test('a script that is not push-only has no redeem script', () => {
    expect(cost(`a914${hash20}87`, `61${'4c69'}${twoOfThree}`)).toBe(0)
  })

  test('witness programs of version 0, also within a script hash: each counts one', () => {
    expect(cost(`0014${hash20}`, '', ['01', '02'])).toBe(1)
    expect(cost(`0020${hash32}`, '', ['', twoOfThree])).toBe(3)
    expect(cost(`a914${hash20}87`, `160014${hash20}`, ['01', '02'])).toBe(1)
  })

  test('taproot counts none', () => {
    expect(cost(`5120${hash32}`, '', ['01'])).toBe(0)
  })
})

describe('signature operations', () => {
  test.each([
    ['', 0],
    ['ac', 1],
    ['ad', 1],
    ['acadac', 3],
    ['ae', 20],
    ['af', 20],
    ['5221aabbae', 0], // inside a truncated push
    ['02acac', 0],
    ['4c02acacac', 1],
    ['ac05acac', 1],
    [`76a914${'00'.repeat(20)}88ac`, 1],
  ])('the script %s has %d', (script, count) => {
    expect(countSignatureOperations(fromHex(script))).toBe(count)
  })

  test('are counted in arbitrary bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 500 }), (script) => {
        const count = countSignatureOperations(script)
        expect(count).toBeGreaterThanOrEqual(0)
        expect(count).toBeLessThanOrEqual(20 * script.length)
      }),
    )
  })
})
