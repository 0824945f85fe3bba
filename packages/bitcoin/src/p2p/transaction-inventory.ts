import type { Identifier, Transaction } from '@quorate/bitcoin-rules'
import type { Mempool } from '../policy/mempool.ts'
import { type Item, itemType, maxItems } from './wire-message.ts'

/** Names transactions for one peer: by wtxid if both sides have agreed to (BIP339), or else by txid. */
export class TransactionInventory {
  readonly #mempool: Mempool
  readonly #usesWtxids: boolean
  /** The wtxids that the peer announced last. Anything else, such as an orphan's parent, is a txid. */
  readonly #announced = new Set<Identifier>()

  constructor(mempool: Mempool, usesWtxids: boolean) {
    this.#mempool = mempool
    this.#usesWtxids = usesWtxids
  }

  announcementOf({ id, witnessId }: Transaction): Item {
    return this.#usesWtxids
      ? { type: itemType.wtxid, id: witnessId }
      : { type: itemType.transaction, id }
  }

  /** The transactions to request of those that the peer announces. Items of the wrong kind are ignored. */
  receive(items: readonly Item[]): Identifier[] {
    const expected = this.#usesWtxids ? itemType.wtxid : itemType.transaction
    const ids = items
      .filter(({ type }) => (type & ~itemType.witness) === expected)
      .map(({ id }) => id)
    if (!this.#usesWtxids) return ids
    const unknown = ids.filter((id) => this.#mempool.byWtxid(id) === undefined)
    for (const id of unknown) this.#announced.add(id)
    for (const oldest of this.#announced) {
      if (this.#announced.size <= maxItems) break
      this.#announced.delete(oldest)
    }
    return unknown
  }

  requestFor(id: Identifier): Item {
    const isWtxid = this.#announced.delete(id)
    return { type: isWtxid ? itemType.wtxid : itemType.transaction | itemType.witness, id }
  }
}
