/** Updates the mempool for a new tip. */

import type { Transaction } from '@quorate/bitcoin-rules'
import { admit, singleRules, testTransaction } from './acceptance.ts'
import { type AcceptanceRules, checkForNextBlock } from './candidate.ts'
import type { Mempool } from './mempool.ts'
import { limitSize, startFeeDecay } from './size-limit.ts'

const reorgRules: AcceptanceRules = { ...singleRules, feeCheck: 'none', enforceTruc: false }

/** Removes the transactions of new blocks, and those that conflict with them. */
export function removeConfirmed(mempool: Mempool, confirmed: readonly Transaction[]): void {
  for (const { id, spends } of confirmed) {
    mempool.confirm(id)
    for (const outpoint of spends) {
      const conflict = mempool.pool.get(mempool.spenders.get(outpoint) ?? '')
      if (conflict === undefined) continue
      mempool.feeDeltas.delete(conflict.transaction.id)
      mempool.evict(conflict)
    }
  }
  startFeeDecay(mempool)
}

/**
 * Returns the transactions of disconnected blocks to the mempool, whatever their fees, and evicts those
 * that the reorg made invalid: their inputs may be gone, or immature or locked again.
 */
export function restoreDisconnected(mempool: Mempool, disconnected: readonly Transaction[]): void {
  // Their children in the mempool must not count against any limit, so they are checked apart.
  const returning = mempool.scratch([])
  for (const transaction of disconnected) {
    const tested = testTransaction(returning, transaction, reorgRules)
    if (tested.kind === 'candidate') admit(returning, [tested])
  }
  for (const entry of returning.pool.values()) mempool.add(entry)
  for (const entry of mempool.pool.values()) {
    if (checkForNextBlock(mempool, entry.transaction).kind === 'violation') mempool.evict(entry)
  }
  limitSize(mempool)
}
