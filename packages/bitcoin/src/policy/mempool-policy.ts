import type { Transaction, TransactionOutput } from '@quorate/core/bitcoin-rules'
import { mempoolScriptFlags, signatureCostOf } from '@quorate/core/bitcoin-rules/script'
import { checkMinRelayFee, isDust, virtualSize } from './fees.ts'
import { type PolicyRejection, rejection } from './rejection.ts'
import { checkStandardInputs } from './standard-inputs.ts'

/**
 * The mempool policy of Bitcoin Core 30 that needs the spent coins, checked before scripts run. The
 * earlier checks are in `standard-transaction.ts`.
 * @param coins in input order
 */
export function checkInputPolicy(
  transaction: Transaction,
  coins: readonly TransactionOutput[],
  fee: number,
): PolicyRejection | undefined {
  const signatureCost = signatureCostOf(transaction, coins, mempoolScriptFlags)
  const nonstandard = checkStandardInputs(transaction, coins, signatureCost)
  if (nonstandard !== undefined) return nonstandard
  // Ephemeral dust must be spent in the same block, so no miner may have a reason to include this
  // transaction alone.
  if (fee > 0 && transaction.outputs.some(isDust)) {
    return rejection('dust', 'an output is worth less than it costs to spend it')
  }
  return checkMinRelayFee(fee, virtualSize(transaction, signatureCost))
}
