import { utf8Bytes } from '@quorate/primitives/utf8'
import { type RequestId, sha256, toHex } from '@quorate/protocol-api'
import { oversizeReason } from '@quorate/protocol-api/contract/chain-state'
import type { ChainBlock, ChainCommand, ChainNode, WaitingClient } from './chain-node.ts'

// Transactions from their arrival until a block has them, and the clients that wait for them.

/** There are no fees, so only this and the size of the mempool limit what a peer can make a node keep. */
const maxTransactionBytes = 1_000

/** Handles a client's command: relays the transaction, and replies once it is included or final. */
export function submit(
  node: ChainNode,
  { transaction, awaits }: ChainCommand,
  request: RequestId,
): void {
  const id = addToMempool(node, transaction)
  if (id === undefined) {
    const reason =
      transaction.length > maxTransactionBytes
        ? oversizeReason(maxTransactionBytes)
        : 'the mempool is full'
    node.host.reply(request, { kind: 'refused', reason, leader: undefined })
    return
  }
  if (node.mempool.has(id)) node.broadcast({ kind: 'transaction', transaction })
  const waiting = { request: { ...request }, transaction: id, awaits }
  node.waitingClients.set(request.client, waiting)
  if (isServed(node, waiting)) answer(node, waiting)
}

/** @returns the transaction's id, or undefined if the node refuses it */
export function addToMempool(node: ChainNode, transaction: Uint8Array): string | undefined {
  if (transaction.length > maxTransactionBytes) return undefined
  const id = transactionIdOf(node, transaction)
  if (node.includedAt.has(id) || node.mempool.has(id)) return id
  if (node.mempool.size >= node.parameters.maxMempoolTransactions) return undefined
  node.arrivals += 1
  node.mempool.set(id, { transaction, arrival: node.arrivals })
  return id
}

/** The transactions for a block on the active chain, oldest first. */
export function transactionsToPropose({ mempool, parameters }: ChainNode): Uint8Array[] {
  return [...mempool.values()]
    .sort((left, right) => left.arrival - right.arrival)
    .slice(0, parameters.maxTransactionsPerBlock)
    .map(({ transaction }) => transaction)
}

/** Whether a block that a peer sent may have these transactions. A repeated one counts only once. */
export function fitsInBlock(
  { parameters }: ChainNode,
  transactions: readonly Uint8Array[],
): boolean {
  return (
    transactions.length <= parameters.maxTransactionsPerBlock &&
    transactions.every(({ length }) => length <= maxTransactionBytes)
  )
}

export function onConnected(node: ChainNode, { transactions, height }: ChainBlock): void {
  for (const transaction of transactions) {
    const id = transactionIdOf(node, transaction)
    if (!node.includedAt.has(id)) node.includedAt.set(id, height)
    node.mempool.delete(id)
  }
}

/** The transactions of a block that a reorganisation undid return to the mempool. */
export function onDisconnected(node: ChainNode, { transactions, height }: ChainBlock): void {
  for (const transaction of transactions) {
    const id = transactionIdOf(node, transaction)
    if (node.includedAt.get(id) !== height) continue
    node.includedAt.delete(id)
    addToMempool(node, transaction)
  }
}

export function answerClients(node: ChainNode): void {
  if (node.waitingClients.size === 0) return
  const served = [...node.waitingClients.values()].filter((waiting) => isServed(node, waiting))
  // A map has no order that a protocol may depend on.
  served.sort((left, right) => left.request.client - right.request.client)
  for (const waiting of served) answer(node, waiting)
}

function isServed(node: ChainNode, { transaction, awaits }: WaitingClient): boolean {
  const height = node.includedAt.get(transaction)
  return height !== undefined && (awaits === 'included' || height <= node.finalisedHeight)
}

function answer(node: ChainNode, { request, transaction }: WaitingClient): void {
  const block = node.activeChain[node.includedAt.get(transaction) as number] as string
  node.waitingClients.delete(request.client)
  node.host.reply(request, { kind: 'done', result: utf8Bytes(block) })
}

/** The nodes of a simulation hold the same bytes, so each transaction is hashed only once. */
export function transactionIdOf({ host: { arena } }: ChainNode, transaction: Uint8Array): string {
  if (!arena.has('transaction ids')) arena.set('transaction ids', new WeakMap())
  const ids = arena.get('transaction ids') as WeakMap<Uint8Array, string>
  const id = ids.get(transaction) ?? toHex(sha256(transaction).subarray(0, 16))
  ids.set(transaction, id)
  return id
}
