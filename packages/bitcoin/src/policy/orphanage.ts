import { type Identifier, type Transaction, transactionWeight } from '@quorate/bitcoin-rules'
import type { NodeId } from '@quorate/protocol-api'
import { maxStandardWeight } from './standard-transaction.ts'

/** Each peer has limits of its own, so that it cannot push out the orphans of others. */
const maxPeerWeight = 404_000
const maxPeerOrphans = 3_000

interface PeerOrphans {
  /** By wtxid, since a copy with a bad witness must not displace the original. The oldest is first. */
  readonly transactions: Map<Identifier, Transaction>
  weight: number
}

export interface Orphan {
  readonly transaction: Transaction
  readonly from: NodeId
}

/** Transactions from peers that wait for a missing parent. */
export class Orphanage {
  readonly #byPeer = new Map<NodeId, PeerOrphans>()

  /** A transaction appears once for each peer that sent it. */
  get orphans(): Orphan[] {
    return [...this.#byPeer].flatMap(([from, { transactions }]) =>
      Array.from(transactions.values(), (transaction) => ({ transaction, from })),
    )
  }

  childrenOf({ id }: Transaction): Orphan[] {
    return this.orphans.filter(({ transaction }) =>
      transaction.inputs.some(({ previousId }) => previousId === id),
    )
  }

  /** @returns false if the transaction is too large, or the peer has sent it before */
  add({ transaction, from }: Orphan): boolean {
    const weight = transactionWeight(transaction)
    const peer = this.#byPeer.get(from) ?? { transactions: new Map(), weight: 0 }
    if (weight > maxStandardWeight || peer.transactions.has(transaction.witnessId)) return false
    this.#byPeer.set(from, peer)
    peer.transactions.set(transaction.witnessId, transaction)
    peer.weight += weight
    for (const oldest of peer.transactions.values()) {
      if (peer.weight <= maxPeerWeight && peer.transactions.size <= maxPeerOrphans) break
      remove(peer, oldest)
    }
    return true
  }

  delete(transaction: Transaction): void {
    for (const peer of this.#byPeer.values()) remove(peer, transaction)
  }

  deleteFrom(peer: NodeId): void {
    this.#byPeer.delete(peer)
  }

  /** Deletes the orphans that new blocks contain or conflict with. */
  deleteConfirmed(confirmed: readonly Transaction[]): void {
    if (this.#byPeer.size === 0) return
    const spent = new Set(confirmed.flatMap(({ spends }) => spends))
    for (const { transaction } of this.orphans) {
      if (transaction.spends.some((outpoint) => spent.has(outpoint))) this.delete(transaction)
    }
  }
}

function remove(peer: PeerOrphans, transaction: Transaction): void {
  if (peer.transactions.delete(transaction.witnessId)) peer.weight -= transactionWeight(transaction)
}
