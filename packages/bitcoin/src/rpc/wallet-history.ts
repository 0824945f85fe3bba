import type { Transaction } from '@quorate/bitcoin-rules'
import { exportedTextOf } from '../descriptors/descriptor.ts'
import { addressOf } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { sumOf } from '../policy/fees.ts'
import { RpcError } from '../rpc-error.ts'
import { inheritedConflictsOf, isAbandoned } from '../wallet/conflicts.ts'
import { sequences } from '../wallet/funding.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { Wallets } from '../wallet/wallets.ts'
import { Amount } from './amount.ts'
import { feeOf } from './transaction-view.ts'

/** @throws RpcError unless the transaction involves the wallet */
export function walletTransaction(wallet: Wallet, id: string): Transaction {
  const transaction = wallet.node.everSeen(id)
  if (transaction !== undefined && wallet.hasPartIn(transaction)) return transaction
  throw new RpcError('invalidAddressOrKey', 'Invalid or non-wallet transaction id')
}

/** A wallet's transactions as Bitcoin Core shows them, at one moment. */
export class WalletHistory {
  readonly #wallet: Wallet
  /** The replaced txids, by the txid that spent their coins. */
  readonly #replaced = new Map<string, string[]>()

  constructor(wallet: Wallet) {
    const { node } = wallet
    this.#wallet = wallet
    for (const gone of wallet.arrivals().dropped()) {
      for (const conflict of node.conflictsOf(gone))
        this.#replaced.set(conflict, [...(this.#replaced.get(conflict) ?? []), gone.id])
    }
  }

  /** As `gettransaction` has it. */
  view(transaction: Transaction): object {
    const { node, keys } = this.#wallet
    const own = (outputs: Transaction['outputs']) =>
      sumOf(outputs.filter(({ lockingScript }) => keys.ofScript(lockingScript)))
    const fee = this.#fee(transaction)
    const amount = new Amount(
      own(transaction.outputs) - own(node.spentBy(transaction)) - (fee?.satoshis ?? 0),
    )
    return { amount, fee, ...this.#status(transaction), details: this.#details(transaction) }
  }

  /** As `listtransactions` has them: one entry for each payment. */
  entries(transaction: Transaction, withChange = false) {
    const status = this.#status(transaction)
    return this.#details(transaction, withChange).map((detail) => ({ ...detail, ...status }))
  }

  /** Negative; undefined if the wallet spends nothing in it. */
  #fee(transaction: Transaction): Amount | undefined {
    const { node, keys } = this.#wallet
    const spent = node.spentBy(transaction)
    const isPayer = spent.some(({ lockingScript }) => keys.ofScript(lockingScript))
    return isPayer ? new Amount(-feeOf(transaction, spent)) : undefined
  }

  #details(transaction: Transaction, withChange = false) {
    const { node, keys } = this.#wallet
    const fee = this.#fee(transaction)
    const abandoned = isAbandoned(this.#wallet, transaction)
    const payments = transaction.outputs.flatMap(({ value, lockingScript }, vout) => {
      const own = keys.ofScript(lockingScript)
      const isShown = fee === undefined ? own !== undefined : withChange || !own?.isChange
      if (!isShown) return []
      const address = addressOf(lockingScript, 'regtest')
      return {
        own,
        value,
        shown: { address, label: keys.labels.get(address ?? ''), vout, abandoned },
      }
    })
    const category = categoryOf(node, transaction)
    return [
      ...(fee ? payments : []).map(({ value, shown }) => ({
        ...shown,
        category: 'send',
        amount: new Amount(-value),
        fee,
      })),
      ...payments
        .filter(({ own }) => own)
        .map(({ own, value, shown }) => ({
          ...shown,
          parent_descs: own && [exportedTextOf(own.parent)],
          category,
          amount: new Amount(value),
        })),
    ]
  }

  #status(transaction: Transaction) {
    const { node } = this.#wallet
    const { id } = transaction
    const { block, position } = node.history.get(id) ?? {}
    const conflicts = inheritedConflictsOf(node, transaction)
    // A conflicted transaction has the negative of the conflicting transaction's confirmations.
    const lost = conflicts.reduce(
      (min, conflict) => Math.min(min, -(node.confirmations(conflict) ?? 0)),
      0,
    )
    const time = node.sightings.get(id)?.timeSeconds ?? block?.header.time
    return {
      confirmations: node.confirmations(id) ?? lost,
      ...(transaction.isCoinbase && { generated: true }),
      ...(block && {
        blockhash: block.id,
        blockheight: block.height,
        blockindex: position,
        blocktime: block.header.time,
      }),
      ...(!block && { trusted: this.#wallet.trusts(transaction) }),
      txid: id,
      wtxid: transaction.witnessId,
      walletconflicts:
        this.#replaced.get(id) ??
        node.conflictsOf(transaction).filter((conflict) => this.#wallet.hasSeen(conflict)),
      mempoolconflicts: conflicts.filter((conflict) => node.machine.pool.has(conflict)),
      ...this.#wallet.notes.transactions.get(id),
      time,
      timereceived: time,
      'bip125-replaceable': block ? 'no' : replaceabilityOf(node, transaction),
    }
  }
}

/**
 * Marks a transaction that has left the mempool, and its descendants, as abandoned.
 * @throws RpcError if it is in the mempool or the chain, or conflicts with a confirmed transaction
 */
export function abandon({ tracker }: Wallets, wallet: Wallet, transaction: Transaction): void {
  const { node, notes } = wallet
  const isConflicted = inheritedConflictsOf(node, transaction).some((id) => node.history.get(id))
  if (node.transaction(transaction.id) !== undefined || isConflicted)
    throw new RpcError('invalidAddressOrKey', 'Transaction not eligible for abandonment')
  const ids = new Set([transaction.id])
  for (const { id, inputs } of wallet.arrivals().dropped())
    if (inputs.some(({ previousId }) => ids.has(previousId))) ids.add(id)
  // Otherwise a private network's node would send the original of an abandoned fee bump.
  for (const id of tracker?.replacedBy(ids) ?? []) ids.add(id)
  for (const id of ids) notes.record({ kind: 'abandoned', id, isAbandoned: true })
}

/** BIP125: an unconfirmed transaction inherits the signal of its ancestors in the mempool. */
function replaceabilityOf({ machine: { mempool } }: RegtestNode, transaction: Transaction) {
  if (signalsReplacement(transaction)) return 'yes'
  const entry = mempool.pool.get(transaction.id)
  if (entry === undefined) return 'unknown'
  const inherits = mempool.withAncestors(entry).some((one) => signalsReplacement(one.transaction))
  return inherits ? 'yes' : 'no'
}

export function signalsReplacement({ inputs }: Transaction): boolean {
  return inputs.some(({ sequence }) => sequence <= sequences.replaceable)
}

export function categoryOf(
  node: RegtestNode,
  { id, isCoinbase }: Transaction,
): 'receive' | 'generate' | 'immature' | 'orphan' {
  if (!isCoinbase) return 'receive'
  const confirmations = node.confirmations(id)
  if (confirmations === undefined) return 'orphan'
  return confirmations > node.chain.coinbaseMaturity ? 'generate' : 'immature'
}
