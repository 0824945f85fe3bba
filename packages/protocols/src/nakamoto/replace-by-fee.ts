/**
 * Replace-by-fee (RBF). On a real chain a transaction replaces the mempool transactions that it
 * conflicts with, and their descendants, if it pays enough more. They need not have signalled
 * replaceability (BIP125 without its first rule, as in Bitcoin Core since version 28). In the simulator
 * the first transaction stays.
 */

import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { violation } from '@quorate/bitcoin-rules/rule-violation'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import { ancestry, type MempoolRejection } from './mempool.ts'
import type { MempoolEntry } from './nakamoto.state.ts'
import type { Nakamoto } from './nakamoto.ts'

/** The most transactions that one replacement may evict, descendants included. */
const maxReplaced = 100
/**
 * The incremental relay fee that a replacement must add, in satoshis per 1,000 virtual bytes of its own
 * size.
 */
const incrementalFee = 100

/** The transactions in the mempool that spend a coin that this one spends too. */
export function conflictsOf(node: Nakamoto, { spends }: Transaction): Set<Identifier> {
  const conflicts = new Set<Identifier>()
  for (const outpoint of spends) {
    const conflict = node.spenders.get(outpoint)
    if (conflict !== undefined) conflicts.add(conflict)
  }
  return conflicts
}

/** Rejects a conflicting transaction that cannot be a replacement, whatever its fee. */
export function checkConflicts(
  node: Nakamoto,
  { id, spends }: Transaction,
  conflicts: ReadonlySet<Identifier>,
): MempoolRejection | undefined {
  if (conflicts.size === 0) return undefined
  if (node.chain.verifyScripts === undefined) {
    const spent = spends.find((outpoint) => node.spenders.has(outpoint))
    return violation('double-spend', `another transaction in the pool spends ${spent} already`)
  }
  if (!conflicts.has(id)) return undefined
  return {
    kind: 'policy',
    core: 'txn-same-nonwitness-data-in-mempool',
    message: `transaction ${id} is in the mempool with another witness`,
  }
}

/** Checks the RBF rules. Returns undefined if the transaction may replace its conflicts. */
export function checkReplacement(
  node: Nakamoto,
  { transaction, fee, weight }: MempoolEntry,
  conflicts: ReadonlySet<Identifier>,
): MempoolRejection | undefined {
  const refuse = (core: string, why: string) =>
    ({
      kind: 'policy',
      core,
      message: `transaction ${transaction.id} cannot replace its conflicts: ${why}`,
    }) as const
  for (const id of ancestry(node, transaction)) {
    if (conflicts.has(id)) {
      return refuse(
        'bad-txns-spends-conflicting-tx',
        `it spends an output of ${id}, which it would replace`,
      )
    }
  }
  const parents = new Set<Identifier>()
  for (const id of conflicts) {
    const conflict = node.pool.get(id) as MempoolEntry
    if (fee * conflict.weight <= conflict.fee * weight) {
      return refuse('insufficient fee', `its fee rate is not higher than that of ${id}`)
    }
    for (const { previousId } of conflict.transaction.inputs) parents.add(previousId)
  }
  const replaced = withDescendants(node, conflicts)
  if (replaced.length > maxReplaced) {
    return refuse(
      'too many potential replacements',
      `it would evict ${replaced.length} transactions, but the limit is ${maxReplaced}`,
    )
  }
  const added = transaction.inputs.find(
    ({ previousId }) => node.pool.has(previousId) && !parents.has(previousId),
  )
  if (added !== undefined) {
    return refuse(
      'replacement-adds-unconfirmed',
      `it adds an unconfirmed input from ${added.previousId}`,
    )
  }
  let minFee = Math.ceil((incrementalFee * Math.ceil(weight / 4)) / 1_000)
  for (const pooled of replaced) minFee += pooled.fee
  if (fee >= minFee) return undefined
  return refuse('insufficient fee', `it pays ${fee} satoshis, but must pay at least ${minFee}`)
}

/** These transactions and their descendants, each once. */
function withDescendants(node: Nakamoto, ids: ReadonlySet<Identifier>): MempoolEntry[] {
  const found = new Set(ids)
  const pooled: MempoolEntry[] = []
  for (const id of found) {
    const one = node.pool.get(id) as MempoolEntry
    pooled.push(one)
    for (const outpoint of one.transaction.creates) {
      const child = node.spenders.get(outpoint)
      if (child !== undefined) found.add(child)
    }
  }
  return pooled
}
