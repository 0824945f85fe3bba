import type { Transaction, TransactionOutput } from '@quorate/core/bitcoin-rules'
import { mempoolScriptFlags, signatureCostOf } from '@quorate/core/bitcoin-rules/script'
import { checkMinRelayFee, isDust, virtualSize } from './fees.ts'
import { type PolicyRejection, rejection } from './rejection.ts'
import { checkStandardInputs } from './standard-inputs.ts'

/**
 * What Bitcoin Core 30 demands of a transaction for its pool, once the coins are known, and before their
 * scripts are run. What it demands before that is in `standard-transaction.ts`.
 * @param coins in the order of the inputs
 */
export function checkInputPolicy(
  transaction: Transaction,
  coins: readonly TransactionOutput[],
  fee: number,
): PolicyRejection | undefined {
  const signatureCost = signatureCostOf(transaction, coins, mempoolScriptFlags)
  const nonstandard = checkStandardInputs(transaction, coins, signatureCost)
  if (nonstandard !== undefined) return nonstandard
  // Dust is for the next transaction to spend, in the same block: so no miner may want this one alone.
  if (fee > 0 && transaction.outputs.some(isDust)) {
    return rejection('dust', 'an output is worth less than it costs to spend it')
  }
  return checkMinRelayFee(fee, virtualSize(transaction, signatureCost))
}
