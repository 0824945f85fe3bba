/**
 * A transaction may have one dust output, such as an anchor of zero value, if the dust is spent in the
 * same block. The transaction therefore pays no fee, so that no miner has a reason to include it alone,
 * and its child must spend the dust.
 */

import { type Outpoint, outpointOf, type Transaction } from '@quorate/bitcoin-rules'
import { isDustAt } from './fees.ts'
import type { Entry, Mempool } from './mempool.ts'
import type { MempoolPolicy } from './mempool-policy.ts'
import { describe, detailedRejection, type Rejection } from './rejection.ts'

/** The outputs to which these rules apply. */
export function ephemeralDustOf({ id, outputs }: Transaction, policy: MempoolPolicy): Outpoint[] {
  if (policy.acceptNonstandard) return []
  return outputs.flatMap((output, index) =>
    isDustAt(policy.dustRelayFeeRate, output) ? [outpointOf(id, index)] : [],
  )
}

export function checkDustHasNoFee(mempool: Mempool, entry: Entry): Rejection | undefined {
  if (entry.fee === 0 && mempool.total([entry]).fee === 0) return undefined
  if (ephemeralDustOf(entry.transaction, mempool.policy).length === 0) return undefined
  return detailedRejection('dust', 'tx with dust output must be 0-fee')
}

/** @param others the rest of the package, where parents may be too */
export function checkDustIsSpent(
  { pool, policy }: Mempool,
  transaction: Transaction,
  others: readonly Transaction[] = [],
): Rejection | undefined {
  for (const id of new Set(transaction.inputs.map(({ previousId }) => previousId))) {
    const parent = pool.get(id)?.transaction ?? others.find((other) => other.id === id)
    const dust = parent ? ephemeralDustOf(parent, policy) : []
    if (dust.every((outpoint) => transaction.spends.includes(outpoint))) continue
    return detailedRejection(
      'missing-ephemeral-spends',
      `${describe(transaction)} did not spend parent's ephemeral dust`,
    )
  }
  return undefined
}
