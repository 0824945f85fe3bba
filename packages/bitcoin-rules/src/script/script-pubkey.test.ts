import { fromHex } from '@quorate/primitives/hex'
import { expect, test } from 'vitest'
import { isPayToScriptHash, isUnspendable, witnessProgramOf } from './script-pubkey.ts'

test('a script that begins with OP_RETURN or is too long is unspendable', () => {
  expect(isUnspendable(fromHex('6a'))).toBe(true)
  expect(isUnspendable(fromHex('6a0401020304'))).toBe(true)
  expect(isUnspendable(new Uint8Array(10_001))).toBe(true)
  expect(isUnspendable(new Uint8Array(10_000))).toBe(false)
  expect(isUnspendable(new Uint8Array(0))).toBe(false)
})

test('pay to script hash has exactly one form', () => {
  const hash = 'aa'.repeat(20)
  expect(isPayToScriptHash(fromHex(`a914${hash}87`))).toBe(true)
  expect(isPayToScriptHash(fromHex(`a94c14${hash}87`))).toBe(false)
  expect(isPayToScriptHash(fromHex(`a914${hash}88`))).toBe(false)
})

test.each([
  ['00020102', 0, '0102'],
  ['51024e73', 1, '4e73'],
  [`6028${'ee'.repeat(40)}`, 16, 'ee'.repeat(40)],
])('%s is a witness program of version %d', (script, version, program) => {
  expect(witnessProgramOf(fromHex(script))).toEqual({ version, program: fromHex(program) })
})

test.each([
  '',
  '00',
  '000101',
  `0029${'ee'.repeat(41)}`,
  '4f020102',
  '50020102',
  '61020102',
  '0003010203ac',
])('%s is not a witness program', (script) => {
  expect(witnessProgramOf(fromHex(script))).toBeUndefined()
})
