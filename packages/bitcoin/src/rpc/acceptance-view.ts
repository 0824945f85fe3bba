/** The results of `testmempoolaccept` and `submitpackage`. */

import type { Transaction } from '@quorate/bitcoin-rules'
import { feeFor, feeRateOf } from '../policy/fees.ts'
import type { Mempool } from '../policy/mempool.ts'
import type { Accepted, PackageResult, TransactionResult } from '../policy/package-acceptance.ts'
import { isMissingInputs, rejectDetailsOf, rejectReasonOf } from '../policy/rejection.ts'
import { Amount } from './amount.ts'

/** @param maxFeeRate in satoshis per 1,000 virtual bytes; 0 for no limit */
export function testedPackageView(
  mempool: Mempool,
  transactions: readonly Transaction[],
  { results, failure, isPackageError }: PackageResult,
  maxFeeRate: number,
): object[] {
  const packageError = isPackageError && failure && { 'package-error': rejectDetailsOf(failure) }
  // The client would not send a transaction that pays too much, so later results would be misleading.
  let hasPaidTooMuch = false
  return transactions.map((transaction) => {
    const named = { txid: transaction.id, wtxid: transaction.witnessId, ...packageError }
    const refused = (reason: string) => ({ ...named, allowed: false, 'reject-reason': reason })
    const result = results.get(transaction)
    if (hasPaidTooMuch || result === undefined || result.kind === 'known') return named
    if (result.kind !== 'accepted') {
      if (isMissingInputs(result)) return refused('missing-inputs')
      return { ...refused(rejectReasonOf(result)), 'reject-details': rejectDetailsOf(result) }
    }
    hasPaidTooMuch = maxFeeRate > 0 && result.entry.fee > feeFor(result.entry.size, maxFeeRate)
    if (hasPaidTooMuch) return refused('max-fee-exceeded')
    return { ...named, allowed: true, ...acceptedView(mempool, result) }
  })
}

export function submittedPackageView(
  mempool: Mempool,
  transactions: readonly Transaction[],
  { results, failure }: PackageResult,
): object {
  const views = transactions.flatMap((transaction) => {
    const result = results.get(transaction)
    const view = result && { txid: transaction.id, ...resultView(mempool, transaction, result) }
    return view ? [[transaction.witnessId, view]] : []
  })
  const replaced = [...results.values()].flatMap((one) =>
    one.kind === 'accepted' ? one.replaced : [],
  )
  return {
    package_msg: failure === undefined ? 'success' : rejectDetailsOf(failure),
    'tx-results': Object.fromEntries(views),
    'replaced-transactions': [...new Set(replaced.map(({ transaction }) => transaction.id))],
  }
}

function resultView(
  mempool: Mempool,
  { witnessId }: Transaction,
  result: TransactionResult,
): object {
  if (result.kind === 'accepted') return acceptedView(mempool, result)
  if (result.kind !== 'known') return { error: rejectDetailsOf(result) }
  const { transaction, size, fee } = result.entry
  if (transaction.witnessId !== witnessId) return { 'other-wtxid': transaction.witnessId }
  return { vsize: size, fees: { base: new Amount(fee) } }
}

function acceptedView(mempool: Mempool, { entry, paidWith }: Accepted): object {
  return {
    vsize: entry.size,
    fees: {
      base: new Amount(entry.fee),
      'effective-feerate': new Amount(feeRateOf(mempool.total(paidWith))),
      'effective-includes': paidWith.map(({ transaction }) => transaction.witnessId),
    },
  }
}
