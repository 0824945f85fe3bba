import { Transaction, type TransactionInput, type TransactionOutput } from '@quorate/bitcoin-rules'
import {
  hash160,
  op,
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
  pushOf,
} from '@quorate/bitcoin-rules/script'
import { describe, expect, test } from 'vitest'
import { isDustAt } from './fees.ts'
import { defaultPolicy } from './mempool-policy.ts'
import { checkStandardInputs } from './standard-inputs.ts'
import { checkStandardTransaction } from './standard-transaction.ts'

const hash = new Uint8Array(20).fill(7)
const keyHash = payToWitnessProgram({ version: 0, program: hash })
const scriptHash = payToWitnessProgram({ version: 0, program: new Uint8Array(32) })
const taproot = payToWitnessProgram({ version: 1, program: new Uint8Array(32) })
const anchor = payToWitnessProgram({ version: 1, program: Uint8Array.of(0x4e, 0x73) })

interface Overrides {
  readonly version?: number
  readonly input?: Partial<TransactionInput>
  readonly scripts?: readonly Uint8Array[]
  readonly value?: number
}

/** Builds a standard payment, with the given overrides. */
function payment({
  version = 2,
  input,
  scripts = [keyHash],
  value = 10_000,
}: Overrides): Transaction {
  const standard: TransactionInput = {
    previousId: 'ab'.repeat(32),
    previousIndex: 0,
    unlockingScript: new Uint8Array(0),
    sequence: 0xffff_fffd,
    witness: [],
  }
  const outputs = scripts.map((scriptPubKey) => ({ value, lockingScript: scriptPubKey }))
  return new Transaction({ version, inputs: [{ ...standard, ...input }], outputs, lockTime: 0 })
}

describe('transaction standardness', () => {
  test.each([
    ['version', { version: 0 }],
    ['version', { version: 4 }],
    ['tx-size', { input: { witness: [new Uint8Array(400_000)] } }],
    ['scriptsig-size', { input: { unlockingScript: new Uint8Array(1_651) } }],
    ['scriptsig-not-pushonly', { input: { unlockingScript: Uint8Array.of(op.NOP) } }],
    ['scriptpubkey', { scripts: [Uint8Array.of(op[1])] }],
    ['scriptpubkey', { scripts: [payToWitnessProgram({ version: 0, program: hash.subarray(1) })] }],
    ['dust', { scripts: [keyHash, keyHash], value: 293 }],
  ] satisfies [string, Overrides][])('%s: %o', (reason, overrides) => {
    expect(checkStandardTransaction(payment(overrides), defaultPolicy)?.core).toBe(reason)
  })

  test.each([
    ['a standard payment', {}],
    ['version 3', { version: 3 }],
    ['one dust output', { value: 0 }],
    [
      'a large OP_RETURN output',
      { scripts: [Buffer.concat([Uint8Array.of(op.RETURN), pushOf(new Uint8Array(60_000))])] },
    ],
    ['a future witness version', { scripts: [payToWitnessProgram({ version: 9, program: hash })] }],
  ] satisfies [string, Overrides][])('%s is accepted', (_, overrides) => {
    expect(checkStandardTransaction(payment(overrides), defaultPolicy)).toBeUndefined()
  })
})

describe('dust', () => {
  const isDust = (output: TransactionOutput) => isDustAt(defaultPolicy.dustRelayFeeRate, output)
  // The dust thresholds that wallets hard-code.
  test.each([
    ['P2PKH', payToPublicKeyHash(hash), 546],
    ['P2SH', payToScriptHash(hash), 540],
    ['P2WPKH', keyHash, 294],
    ['P2WSH', scriptHash, 330],
    ['P2TR', taproot, 330],
    ['an anchor', anchor, 240],
    ['data', Uint8Array.of(op.RETURN), 0],
  ])('%s: less than %s satoshis', (_, scriptPubKey, min) => {
    expect(isDust({ value: min, lockingScript: scriptPubKey })).toBe(false)
    if (min > 0) expect(isDust({ value: min - 1, lockingScript: scriptPubKey })).toBe(true)
  })
})

describe('input policy', () => {
  const rejectReason = (scriptPubKey: Uint8Array, overrides: Overrides) =>
    checkStandardInputs(payment(overrides), [{ value: 20_000, lockingScript: scriptPubKey }])?.core

  const manyChecks = new Uint8Array(16).fill(op.CHECKSIG)
  test.each([
    ['bad-txns-nonstandard-inputs', Uint8Array.of(op[1]), {}],
    ['bad-txns-nonstandard-inputs', payToWitnessProgram({ version: 2, program: hash }), {}],
    [
      'bad-txns-nonstandard-inputs',
      payToScriptHash(hash160(manyChecks)),
      { input: { unlockingScript: pushOf(manyChecks) } },
    ],
    ['bad-witness-nonstandard', payToPublicKeyHash(hash), { input: { witness: [hash] } }],
    ['bad-witness-nonstandard', anchor, { input: { witness: [hash] } }],
    ['bad-witness-nonstandard', scriptHash, { input: { witness: [new Uint8Array(81), hash] } }],
    ['bad-witness-nonstandard', scriptHash, { input: { witness: [new Uint8Array(3_601)] } }],
    ['bad-witness-nonstandard', taproot, { input: { witness: [hash, Uint8Array.of(0x50)] } }],
    [
      'bad-witness-nonstandard',
      taproot,
      { input: { witness: [new Uint8Array(81), hash, new Uint8Array(33).fill(0xc0)] } },
    ],
  ] satisfies [string, Uint8Array, Overrides][])('%s: %o %o', (reason, scriptPubKey, overrides) => {
    expect(rejectReason(scriptPubKey, overrides)).toBe(reason)
  })
})
