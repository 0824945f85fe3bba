/**
 * Transaction relay. A node announces txids to all of its peers and sends the transactions on request.
 * It relays only transactions that are valid in the next block.
 */

import type { RuleName } from '@quorate/bitcoin-rules/consensus-rules'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { outpointOf, type Transaction } from '@quorate/bitcoin-rules/transaction'
import type { NodeId } from '@quorate/protocol-api'
import type { MempoolRejection } from './mempool.ts'
import { mempoolGrew } from './mining.ts'
import type { Message } from './nakamoto.messages.ts'
import type { Nakamoto } from './nakamoto.ts'
import { armRequestTimer, deadlineOf, peerOf } from './peer-state.ts'

/** The most txids in one message. */
const maxInventory = 50_000
/** The maximum number of transactions in flight. */
const maxWanted = 5_000

/**
 * Rules that a transaction can violate whatever the UTXO set is. No correct node relays such a
 * transaction.
 */
const provable: ReadonlySet<RuleName> = new Set([
  'inputs-present',
  'outputs-present',
  'transaction-size',
  'output-value',
  'duplicate-input',
  'null-input',
  'coinbase-only',
  'signature',
  'input-witness',
])

/** Announces mempool transactions to all peers except one. */
export function offer(
  node: Nakamoto,
  ids: readonly Identifier[],
  except: NodeId | undefined,
): void {
  const message = { kind: 'inventory', transactions: ids } as const
  for (const to of node.host.peers) {
    if (to !== except && !node.isIgnored(to)) node.host.sendEagerly(to, message)
  }
}

export function receiveInventory(
  node: Nakamoto,
  from: NodeId,
  { transactions }: Message<'inventory'>,
): void {
  if (transactions.length > maxInventory) return node.ignore(from)
  const asked: Identifier[] = []
  for (const id of transactions) {
    // If its first coin is unspent, the transaction is in the chain already.
    if (node.pool.has(id) || node.coins.has(outpointOf(id, 0))) continue
    const wanted = node.wanted.get(id)
    if (wanted !== undefined) {
      if (!wanted.holders.includes(from)) wanted.holders.push(from)
    } else if (node.wanted.size < maxWanted) {
      node.wanted.set(id, { deadline: deadlineOf(node, peerOf(node, from), 1), holders: [] })
      asked.push(id)
    }
  }
  if (asked.length === 0) return
  armRequestTimer(node)
  node.host.sendEagerly(from, { kind: 'getTransactions', transactions: asked })
}

export function receiveGetTransactions(
  node: Nakamoto,
  from: NodeId,
  { transactions }: Message<'getTransactions'>,
): void {
  if (transactions.length > maxInventory) return node.ignore(from)
  for (const id of transactions) {
    const pooled = node.pool.get(id)
    if (pooled === undefined) continue
    node.host.sendEagerly(from, { kind: 'transaction', transaction: pooled.transaction })
  }
}

/** Asks another peer for each transaction that is overdue. If no other has it, gives up. */
export function expireTransactions(node: Nakamoto): void {
  const now = node.host.now()
  for (const id of [...node.wanted.keys()].sort()) {
    const wanted = node.wanted.get(id)
    if (wanted === undefined || wanted.deadline > now) continue
    const next = wanted.holders.shift()
    if (next === undefined) {
      node.wanted.delete(id)
      continue
    }
    wanted.deadline = deadlineOf(node, peerOf(node, next), 1)
    node.host.sendEagerly(next, { kind: 'getTransactions', transactions: [id] })
  }
}

/** Adds a transaction from this node's wallet or client to the mempool. */
export function relayOwn(node: Nakamoto, transaction: Transaction): MempoolRejection | undefined {
  const refused = node.acceptTransaction(transaction)
  if (refused === undefined) mempoolGrew(node)
  return refused
}

/** Whether the transaction was rejected for its witness, which its txid does not cover. */
export function isWitnessFailure(refused: MempoolRejection | undefined): boolean {
  if (refused?.kind !== 'violation') return false
  return refused.rule === 'input-witness' || refused.rule === 'script'
}

/** Whether the rejection proves that the sender is not a correct node. */
export function provesMisbehaviour(refused: MempoolRejection): boolean {
  return refused.kind === 'violation' && provable.has(refused.rule)
}
