import {
  type TransactionFields,
  type TransactionOutput,
  transactionWeight,
} from '@quorate/core/bitcoin-rules'
import { isUnspendable, witnessProgramOf } from '@quorate/core/bitcoin-rules/script'
import { type PolicyRejection, rejection } from './rejection.ts'

/** The minimum relay fee rate, in satoshis per 1,000 virtual bytes. */
export const minRelayFeeRate = 100

/** The dust relay fee rate. An output must be worth its own bytes and those of its spend at this rate. */
const dustRate = 3_000
/** The size of a single-signature input, without and with a witness. */
const spendingBytes = 148
const witnessSpendingBytes = 67

/** The size that each sigop counts as, for transactions with many sigops (`-bytespersigop`). */
const bytesOfOperation = 20

/** The virtual size for fees: a quarter of the weight, or more if there are many sigops. */
export function virtualSize(transaction: TransactionFields, signatureCost = 0): number {
  return Math.ceil(Math.max(transactionWeight(transaction), signatureCost * bytesOfOperation) / 4)
}

export function checkMinRelayFee(fee: number, size: number): PolicyRejection | undefined {
  const min = feeFor(size, minRelayFeeRate)
  if (fee >= min) return undefined
  return rejection('min relay fee not met', `${fee} < ${min}`)
}

/** Is the output worth less than what it costs to spend it? */
export function isDust({ value, lockingScript }: TransactionOutput): boolean {
  if (isUnspendable(lockingScript)) return false
  const isWitness = witnessProgramOf(lockingScript) !== undefined
  const scriptBytes = lockingScript.length + (lockingScript.length < 0xfd ? 1 : 3)
  const size = 8 + scriptBytes + (isWitness ? witnessSpendingBytes : spendingBytes)
  return value < feeFor(size, dustRate)
}

/** The total value of these outputs, in satoshis. */
export function sumOf(outputs: readonly { readonly value: number }[]): number {
  return outputs.reduce((sum, { value }) => sum + value, 0)
}

/** @param rate satoshis per 1,000 virtual bytes */
export function feeFor(size: number, rate: number): number {
  return Math.ceil((size * rate) / 1_000)
}
