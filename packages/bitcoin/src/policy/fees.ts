import {
  type TransactionFields,
  type TransactionOutput,
  transactionWeight,
} from '@quorate/bitcoin-rules'
import { isUnspendable, witnessProgramOf } from '@quorate/bitcoin-rules/script'

/** The size of a single-signature input, without and with a witness. */
const spendingBytes = 148
const witnessSpendingBytes = 67

/** A fee and the virtual size that it pays for. */
export interface FeeAndSize {
  readonly fee: number
  readonly size: number
}

export function virtualSize(transaction: TransactionFields): number {
  return Math.ceil(transactionWeight(transaction) / 4)
}

/** Positive if the first fee rate is higher, and negative if it is lower. */
export function compareFeeRates(one: FeeAndSize, other: FeeAndSize): number {
  return one.fee * other.size - other.fee * one.size
}

/** In satoshis per 1,000 virtual bytes, rounded down. */
export function feeRateOf({ fee, size }: FeeAndSize): number {
  return Math.floor((fee * 1_000) / size)
}

/** Is the output worth less than the fee for creating and spending it, at this fee rate? */
export function isDustAt(rate: number, { value, lockingScript }: TransactionOutput): boolean {
  if (isUnspendable(lockingScript)) return false
  const isWitness = witnessProgramOf(lockingScript) !== undefined
  const scriptBytes = lockingScript.length + (lockingScript.length < 0xfd ? 1 : 3)
  const size = 8 + scriptBytes + (isWitness ? witnessSpendingBytes : spendingBytes)
  return value < feeFor(size, rate)
}

/** The total value of these outputs, in satoshis. */
export function sumOf(outputs: readonly { readonly value: number }[]): number {
  return outputs.reduce((sum, { value }) => sum + value, 0)
}

/** @param rate satoshis per 1,000 virtual bytes */
export function feeFor(size: number, rate: number): number {
  return Math.ceil((size * rate) / 1_000)
}
