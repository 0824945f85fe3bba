import type { Transaction, TransactionInput, TransactionOutput } from '@quorate/bitcoin-rules'
import {
  countSignatureOperations,
  isAnchor,
  isPayToScriptHash,
  redeemScriptOf,
  tapscriptLeaf,
  witnessProgramOf,
} from '@quorate/bitcoin-rules/script'
import { scriptKind } from '../keys/script-kind.ts'
import { type Rejection, rejection } from './rejection.ts'

const maxRedeemOperations = 15
/** Signature checks outside witnesses that a transaction may run (BIP54). */
const maxLegacyOperations = 2_500

const maxWitnessScript = 3_600
const maxWitnessItems = 100
const maxWitnessItem = 80

const annexTag = 0x50

/**
 * Input standardness (ValidateInputsStandardness and IsWitnessStandard in Bitcoin Core 30). Blocks may
 * contain non-standard inputs.
 * @param coins in input order
 */
export function checkStandardInputs(
  transaction: Transaction,
  coins: readonly TransactionOutput[],
): Rejection | undefined {
  let operations = 0
  for (const [i, { lockingScript }] of coins.entries()) {
    const { unlockingScript } = transaction.inputs[i] as TransactionInput
    const redeemScript = redeemScriptOf(lockingScript, unlockingScript)
    const redeemOperations = redeemScript ? countSignatureOperations(redeemScript, true) : 0
    operations += redeemOperations + countSignatureOperations(unlockingScript, true)
    if (redeemScript === undefined) operations += countSignatureOperations(lockingScript, true)
    const kind = scriptKind(lockingScript)
    const isNonstandard =
      kind === 'nonstandard' ||
      kind === 'witness_unknown' ||
      redeemOperations > maxRedeemOperations ||
      operations > maxLegacyOperations
    if (isNonstandard) return rejection('bad-txns-nonstandard-inputs', `input ${i} is non-standard`)
  }
  const nonstandard = transaction.inputs.findIndex(
    (input, i) =>
      input.witness.length > 0 && !isStandardWitness(input, coins[i] as TransactionOutput),
  )
  if (nonstandard >= 0) {
    return rejection(
      'bad-witness-nonstandard',
      `the witness of input ${nonstandard} is non-standard`,
    )
  }
  return undefined
}

function isStandardWitness(
  { unlockingScript, witness }: TransactionInput,
  { lockingScript }: TransactionOutput,
): boolean {
  const redeemScript = redeemScriptOf(lockingScript, unlockingScript)
  const program = witnessProgramOf(redeemScript ?? lockingScript)
  if (program === undefined || isAnchor(program)) return false
  if (program.version === 0 && program.program.length === 32) {
    const items = witness.slice(0, -1)
    return (
      (witness.at(-1) as Uint8Array).length <= maxWitnessScript &&
      items.length <= maxWitnessItems &&
      areShort(items)
    )
  }
  const isTaproot = program.version === 1 && program.program.length === 32
  return !isTaproot || isPayToScriptHash(lockingScript) || isStandardTaproot(witness)
}

/**
 * A key-path spend, or a script-path spend with short items. The annex has no meaning yet, and is
 * non-standard.
 */
function isStandardTaproot(witness: readonly Uint8Array[]): boolean {
  if (witness.length === 1) return true
  const [first] = witness.at(-1) as Uint8Array
  if (first === undefined || first === annexTag) return false
  return (first & 0xfe) !== tapscriptLeaf || areShort(witness.slice(0, -2))
}

function areShort(items: readonly Uint8Array[]): boolean {
  return items.every(({ length }) => length <= maxWitnessItem)
}
