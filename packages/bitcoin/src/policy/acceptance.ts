/** Mempool acceptance of a single transaction. */

import type { Transaction } from '@quorate/bitcoin-rules'
import { mempoolScriptFlags } from '@quorate/bitcoin-rules/script'
import { type AcceptanceRules, type Candidate, candidateOf } from './candidate.ts'
import { checkDustIsSpent } from './ephemeral-dust.ts'
import type { Entry, Mempool } from './mempool.ts'
import { type Rejection, rejection } from './rejection.ts'
import { checkReplacement } from './replacement.ts'
import { limitSize } from './size-limit.ts'

/** The rules for a transaction that a client or a peer sends alone. */
export const singleRules: AcceptanceRules = {
  feeCheck: 'transaction',
  enforceTruc: true,
  allowReplacement: true,
  allowSiblingEviction: true,
  allowCarveOuts: true,
  maxFeeRate: 0,
}

export const mempoolFull = rejection('mempool full', 'the fee rate is too low for a full mempool')

/** Runs every check, and changes nothing. */
export function testTransaction(
  mempool: Mempool,
  transaction: Transaction,
  rules = singleRules,
): Candidate | Rejection {
  const candidate = candidateOf(mempool, transaction, rules)
  if (candidate.kind !== 'candidate') return candidate
  return (
    checkDustIsSpent(mempool, transaction) ??
    checkReplacement(mempool, candidate) ??
    checkScripts(mempool, candidate) ??
    candidate
  )
}

/** @returns the new entry, or why the transaction was rejected */
export function acceptTransaction(mempool: Mempool, transaction: Transaction): Entry | Rejection {
  const candidate = testTransaction(mempool, transaction)
  if (candidate.kind !== 'candidate') return candidate
  admit(mempool, [candidate])
  limitSize(mempool)
  return mempool.pool.get(transaction.id) ?? { ...mempoolFull, isFeeFailure: true }
}

export function checkScripts(
  { node }: Mempool,
  { entry, coins }: Candidate,
): Rejection | undefined {
  const { transaction } = entry
  const broken = node.checkOwners(transaction, coins)
  // The violation does not say which input failed.
  const failure = broken && node.chain.verifyScripts?.(transaction, coins, mempoolScriptFlags)
  if (broken === undefined || failure === undefined) return broken
  const { id, witnessId, spends } = transaction
  const { inputIndex } = failure
  const details = `input ${inputIndex} of ${id} (wtxid ${witnessId}), spending ${spends[inputIndex]}`
  return { ...broken, details }
}

/** Adds transactions that have passed every check, in place of their conflicts. */
export function admit(mempool: Mempool, candidates: readonly Candidate[]): void {
  mempool.beforeAdmitting?.(candidates.map(({ entry }) => entry.transaction))
  for (const { conflicts } of candidates) for (const conflict of conflicts) mempool.evict(conflict)
  for (const { entry } of candidates) mempool.add(entry)
}
