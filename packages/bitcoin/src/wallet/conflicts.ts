/** The state of a transaction that is neither in the chain nor in the mempool. It depends on its ancestors' state. */

import type { Transaction } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { WalletNotes } from './wallet-notes.ts'

/** The txids of the chain and the mempool that conflict with a transaction or with one of its ancestors. */
export function inheritedConflictsOf(node: RegtestNode, transaction: Transaction): string[] {
  const lineage = withDroppedAncestors(node, transaction)
  return [...new Set(lineage.flatMap((one) => node.conflictsOf(one)))]
}

/** Whether a dropped transaction was given up, or depends on the reward of a block that has left the chain. */
export function isAbandoned(
  { node, notes }: { readonly node: RegtestNode; readonly notes: WalletNotes },
  transaction: Transaction,
): boolean {
  return withDroppedAncestors(node, transaction).some(
    ({ id, isCoinbase }) => isCoinbase || notes.abandoned.has(id),
  )
}

/** Empty if the transaction is in the chain or the mempool. */
function withDroppedAncestors(node: RegtestNode, transaction: Transaction): Transaction[] {
  const found = new Set(node.transaction(transaction.id) ? [] : [transaction])
  for (const { inputs } of found) {
    for (const { previousId } of inputs) {
      const parent = node.transaction(previousId) ? undefined : node.everSeen(previousId)
      if (parent) found.add(parent)
    }
  }
  return [...found]
}
