/**
 * The node's wallet. It pays with the node's coins, and replies to a client once the transaction has
 * enough confirmations. A durable record binds a transaction to its request before the transaction is
 * sent, so the wallet never pays twice, even if the request is retried after a crash.
 */

import { isMature } from '@quorate/bitcoin-rules/coins'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import { checkNoWitness, unlockWith } from '@quorate/bitcoin-rules/ownership'
import { decodeTransaction, finalSequence, Transaction } from '@quorate/bitcoin-rules/transaction'
import type {
  Coin,
  Outpoint,
  TransactionInput,
  TransactionOutput,
} from '@quorate/bitcoin-rules/transaction-fields'
import { DecodeError, encode, type NodeId, type RequestId } from '@quorate/protocol-api'
import type { BlockEntry } from './block-index.ts'
import { spendable, transactionsBetween } from './mempool.ts'
import { Balance, type Command, Receipt } from './nakamoto.messages.ts'
import type { Nakamoto } from './nakamoto.ts'
import { lockToNode, ownerNode } from './node-owner.ts'
import { offer, relayOwn } from './transaction-relay.ts'
import { effectsOf } from './utxo-set.ts'

/** A payment spends at most this many coins. */
const maxInputs = 200
/** The wallet rebroadcasts unconfirmed payments at this interval, in blocks. */
const rebroadcastInterval = 2

export function pay(node: Nakamoto, { to, amount, fee }: Command<'pay'>, request: RequestId): void {
  const key = requestKey(request)
  const earlier = node.payments.get(key)
  if (earlier !== undefined) return waitFor(node, key, request, earlier)
  if (!node.host.nodes.includes(to)) return decline(node, request, `there is no node ${to}`)
  if (amount < 1) return decline(node, request, 'the amount must be at least one satoshi')
  const coins = chooseCoins(node, amount + fee)
  if (coins === undefined) {
    return decline(
      node,
      request,
      `not enough mature coins for ${amount} satoshis and a fee of ${fee}`,
    )
  }
  relayFor(node, key, request, signedPayment(node, coins, to, amount, fee))
}

export function submit(
  node: Nakamoto,
  { transaction: bytes }: Command<'submit'>,
  request: RequestId,
): void {
  const key = requestKey(request)
  const earlier = node.payments.get(key)
  if (earlier !== undefined) return waitFor(node, key, request, earlier)
  let transaction: Transaction
  try {
    transaction = decodeTransaction(bytes)
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return decline(node, request, `not a transaction: ${error.message}`)
  }
  relayFor(node, key, request, transaction)
}

/** Binds a transaction to a request, and relays it. */
function relayFor(node: Nakamoto, key: string, request: RequestId, transaction: Transaction): void {
  const refused =
    node.confirmedHeight(transaction) > 0
      ? checkNoWitness(transaction)
      : relayOwn(node, transaction)
  if (refused !== undefined) return decline(node, request, refused.message)
  node.record({ kind: 'payment', request: key, transaction })
  watchFor(node, transaction)
  const inventory = { kind: 'inventory', transactions: [transaction.id] } as const
  // Not eagerly: the record must be on disk before anybody sees the transaction.
  for (const to of node.host.peers) if (!node.isIgnored(to)) node.host.send(to, inventory)
  waitFor(node, key, request, transaction)
}

export function decline(node: Nakamoto, request: RequestId, reason: string): void {
  node.host.reply(request, { kind: 'refused', reason, leader: undefined })
}

/** Selects mature coins worth at least `sum` that no mempool transaction spends, oldest first. */
export function chooseCoins(node: Nakamoto, sum: number): [Outpoint, Coin][] | undefined {
  const height = node.tip.height + 1
  const { chain } = node
  const free = [...node.ownCoins].filter(
    ([outpoint, coin]) => isMature(coin, height, chain) && !node.spenders.has(outpoint),
  )
  free.sort(([leftName, left], [rightName, right]) =>
    left.height === right.height ? (leftName < rightName ? -1 : 1) : left.height - right.height,
  )
  let value = 0
  for (let i = 0; i < Math.min(free.length, maxInputs); i += 1) {
    value += (free[i] as [Outpoint, Coin])[1].value
    if (value >= sum) return free.slice(0, i + 1)
  }
  return undefined
}

export function signedPayment(
  node: Nakamoto,
  coins: readonly [Outpoint, Coin][],
  to: NodeId,
  amount: number,
  fee: number,
): Transaction {
  let change = -amount - fee
  for (const [, coin] of coins) change += coin.value
  const outputs: TransactionOutput[] = [{ value: amount, lockingScript: lockToNode(to) }]
  if (change > 0) outputs.push({ value: change, lockingScript: lockToNode(node.host.self) })
  const inputs: TransactionInput[] = coins.map(([outpoint]) => {
    const [previousId, index] = outpoint.split(':') as [Identifier, string]
    return {
      previousId,
      previousIndex: Number(index),
      unlockingScript: new Uint8Array(0),
      sequence: finalSequence,
      witness: [],
    }
  })
  const unsigned = new Transaction({ version: 1, inputs, outputs, lockTime: 0 })
  const scriptSig = unlockWith(node.host.sign(unsigned.signatureDigest))
  return new Transaction({
    version: 1,
    inputs: inputs.map((input) => ({ ...input, unlockingScript: scriptSig })),
    outputs,
    lockTime: 0,
  })
}

export function replyWithBalance(
  node: Nakamoto,
  { owner }: Command<'balance'>,
  request: RequestId,
): void {
  let satoshis = 0
  let coins = 0
  for (const coin of node.coins.table.values()) {
    if (ownerNode(coin.lockingScript) !== owner) continue
    satoshis += coin.value
    coins += 1
  }
  node.host.reply(request, { kind: 'done', result: encode(Balance, { satoshis, coins }) })
}

export function sendReceipt(node: Nakamoto, request: RequestId, entry: BlockEntry): void {
  const result = encode(Receipt, { block: entry.id, height: entry.height })
  node.host.reply(request, { kind: 'done', result })
}

// Waiting until it is final.

function waitFor(
  node: Nakamoto,
  key: string,
  { client, sequence }: RequestId,
  transaction: Transaction,
): void {
  node.waiting.set(key, { client, sequence, transaction: transaction.id })
  answerIfFinal(node, key)
}

/** Updates `confirmedAt` for a new tip, and replies to the clients whose payments are now final. */
export function updatePayments(node: Nakamoto, before: BlockEntry, fork: BlockEntry): void {
  if (node.payments.size === 0) return
  if (before !== fork) {
    for (const transaction of transactionsBetween(node, fork, before)) {
      if (!node.confirmedAt.has(transaction.id)) continue
      node.confirmedAt.set(transaction.id, 0)
      node.unconfirmed.set(transaction.id, transaction)
    }
  }
  recordConfirmed(node, fork.height + 1)
  for (const key of [...node.waiting.keys()].sort()) answerIfFinal(node, key)
  if (node.tip.height % rebroadcastInterval === 0) rebroadcast(node)
}

function recordConfirmed(node: Nakamoto, fromHeight: number): void {
  for (let height = fromHeight; height < node.activeChain.length; height += 1) {
    const block = node.blockOf(node.activeChain[height] as Identifier)
    for (const { id } of block?.transactions ?? []) {
      if (!node.confirmedAt.has(id)) continue
      node.confirmedAt.set(id, height)
      node.unconfirmed.delete(id)
    }
  }
}

/** Finds earlier payments on the active chain at startup. */
export function watchPayments(node: Nakamoto): void {
  for (const payment of node.payments.values()) watchFor(node, payment)
  if (node.payments.size > 0) recordConfirmed(node, 1)
}

/** From now on the node keeps track of where this transaction is on the chain. */
function watchFor(node: Nakamoto, transaction: Transaction): void {
  const height = node.confirmedHeight(transaction)
  node.confirmedAt.set(transaction.id, height)
  if (height === 0) node.unconfirmed.set(transaction.id, transaction)
}

function answerIfFinal(node: Nakamoto, key: string): void {
  const waiting = node.waiting.get(key)
  if (waiting === undefined) return
  const { client, sequence, transaction } = waiting
  const height = node.confirmedAt.get(transaction) ?? 0
  if (node.isFinal(height)) {
    node.waiting.delete(key)
    sendReceipt(node, { client, sequence }, node.tip.ancestor(height))
  } else if (height === 0 && isLost(node, key)) {
    node.waiting.delete(key)
    decline(node, { client, sequence }, 'the coins of the payment are gone: another spent them')
  }
}

/**
 * Whether a payment can never confirm: one of its coins is gone, and was not spent in a recent block
 * that a reorg could still undo.
 */
function isLost(node: Nakamoto, key: string): boolean {
  const payment = node.payments.get(key) as Transaction
  if (node.pool.has(payment.id)) return false
  return payment.spends.some((outpoint) => {
    if (spendable(node, outpoint) !== undefined) return false
    const lowest = Math.max(1, node.tip.height - node.parameters.confirmations + 2)
    for (let height = node.tip.height; height >= lowest; height -= 1) {
      if (effectsOf(node, node.tip.ancestor(height)).spent.includes(outpoint)) return false
    }
    return true
  })
}

/** Returns unconfirmed payments to the mempool and announces them again. */
export function rebroadcast(node: Nakamoto): void {
  const named: Identifier[] = []
  for (const id of [...node.unconfirmed.keys()].sort()) {
    const payment = node.unconfirmed.get(id) as Transaction
    if (relayOwn(node, payment) === undefined) named.push(id)
  }
  if (named.length > 0) offer(node, named, undefined)
}

export function requestKey({ client, sequence }: RequestId): string {
  return `${client}/${sequence}`
}
