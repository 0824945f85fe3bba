/**
 * The mempool: unconfirmed transactions, each of which is valid in the next block together with its
 * ancestors. Of two conflicting transactions the first stays, unless `replace-by-fee.ts` applies.
 * Transactions that a reorg disconnects return here.
 */

import type { Block } from '@quorate/bitcoin-rules/block'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { checkTransaction } from '@quorate/bitcoin-rules/ledger'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import { type Transaction, transactionSize } from '@quorate/bitcoin-rules/transaction'
import type { Coin, Outpoint } from '@quorate/bitcoin-rules/transaction-fields'
import { ledgerContext } from './block-effects.ts'
import type { BlockEntry } from './block-index.ts'
import type { MempoolEntry } from './nakamoto.state.ts'
import type { Nakamoto } from './nakamoto.ts'

/** The limit on a transaction plus its ancestors in the mempool. */
export const maxAncestry = 25

/** Why the mempool rejected a transaction. A `policy` rejection violates no consensus rule. */
export type MempoolRejection = RuleViolation | PolicyRefusal

interface PolicyRefusal {
  readonly kind: 'policy'
  readonly message: string
  /** Bitcoin Core's reject reason. */
  readonly core: string
}

/**
 * Whether the mempool has this transaction with the same wtxid, so that its signatures are already
 * verified.
 */
export function isInMempool(node: Nakamoto, transaction: Transaction): boolean {
  const pooled = node.pool.get(transaction.id)
  return pooled?.transaction.witnessId === transaction.witnessId
}

export function addToMempool(node: Nakamoto, pooled: MempoolEntry): void {
  const { transaction } = pooled
  node.pool.set(transaction.id, pooled)
  node.poolBytes += transactionSize(transaction)
  for (const outpoint of transaction.spends) node.spenders.set(outpoint, transaction.id)
  while (node.poolBytes > node.parameters.mempoolBytes) evict(node, lowestFeeRateEntry(node))
}

export function removeFromMempool(node: Nakamoto, id: Identifier): void {
  const pooled = node.pool.get(id)
  if (pooled === undefined) return
  node.pool.delete(id)
  node.poolBytes -= transactionSize(pooled.transaction)
  for (const outpoint of pooled.transaction.spends) node.spenders.delete(outpoint)
}

/** Removes a transaction and its descendants. */
export function evict(node: Nakamoto, id: Identifier): void {
  const toEvict = [id]
  for (const next of toEvict) {
    const pooled = node.pool.get(next)
    if (pooled === undefined) continue
    for (const outpoint of pooled.transaction.creates) {
      const spender = node.spenders.get(outpoint)
      if (spender !== undefined) toEvict.push(spender)
    }
    removeFromMempool(node, next)
  }
}

/** The transaction that a miner would take last. */
function lowestFeeRateEntry(node: Nakamoto): Identifier {
  let lowest: MempoolEntry | undefined
  for (const pooled of node.pool.values()) {
    if (lowest === undefined || hasHigherFeeRate(lowest, pooled)) lowest = pooled
  }
  if (lowest === undefined) throw new Error('the mempool is empty')
  return lowest.transaction.id
}

/** The coin at this outpoint, in the UTXO set or the mempool. */
export function spendable(node: Nakamoto, outpoint: Outpoint): Coin | undefined {
  return node.coins.get(outpoint) ?? (node.pool.size > 0 ? mempoolCoin(node, outpoint) : undefined)
}

function mempoolCoin(node: Nakamoto, outpoint: Outpoint): Coin | undefined {
  const [id, index] = outpoint.split(':') as [Identifier, string]
  const output = node.pool.get(id)?.transaction.outputs[Number(index)]
  if (output === undefined) return undefined
  const { value, lockingScript } = output
  return { value, lockingScript, height: node.tip.height + 1, coinbase: false }
}

/** A transaction's ancestors in the mempool. */
export function ancestry(node: Nakamoto, transaction: Transaction): Set<Identifier> {
  const found = new Set<Identifier>()
  const ahead = [transaction]
  for (const { inputs } of ahead) {
    for (const { previousId } of inputs) {
      const pooled = node.pool.get(previousId)
      if (pooled === undefined || found.has(previousId)) continue
      found.add(previousId)
      ahead.push(pooled.transaction)
    }
  }
  return found
}

// Following the chain.

/** Updates the mempool for a new tip. */
export function updateMempool(node: Nakamoto, before: BlockEntry, fork: BlockEntry): void {
  const disconnected = before === fork ? [] : transactionsBetween(node, fork, before)
  if (node.pool.size > 0) {
    for (let height = fork.height + 1; height < node.activeChain.length; height += 1) {
      node.removeConfirmed(node.blockOf(node.activeChain[height] as Identifier) as Block)
    }
  }
  for (const transaction of disconnected) node.acceptTransaction(transaction)
  if (before !== fork) evictInvalid(node)
}

/** The transactions of the blocks after `fork` up to `end`, in order, without the coinbases. */
export function transactionsBetween(
  node: Nakamoto,
  fork: BlockEntry,
  end: BlockEntry,
): Transaction[] {
  const found: Transaction[] = []
  for (let height = fork.height + 1; height <= end.height; height += 1) {
    const block = node.blockOf(end.ancestor(height).id) as Block
    for (let i = 1; i < block.transactions.length; i += 1) {
      found.push(block.transactions[i] as Transaction)
    }
  }
  return found
}

/** Removes transactions that a reorg made invalid: their inputs may be gone, or immature again. */
function evictInvalid(node: Nakamoto): void {
  const context = ledgerContext(node.tip, node.chain)
  for (const id of node.pool.keys()) {
    const pooled = node.pool.get(id)
    if (pooled === undefined) continue
    const { transaction } = pooled
    const own = new Set(transaction.creates)
    const view = {
      get: (outpoint: Outpoint) =>
        own.has(outpoint) ? node.coins.get(outpoint) : spendable(node, outpoint),
    }
    const checked = checkTransaction(view, transaction, context)
    if (checked.kind === 'violation') evict(node, id)
  }
}

/** Compares fee rates. Ties go to the lower txid. */
export function hasHigherFeeRate(one: MempoolEntry, other: MempoolEntry): boolean {
  const difference = one.fee / one.weight - other.fee / other.weight
  return difference === 0 ? one.transaction.id < other.transaction.id : difference > 0
}
