import { type Identifier, type Transaction, transactionSize } from '@quorate/bitcoin-rules'

/** When a transaction was first seen outside of the active chain. */
export interface Sighting {
  readonly transaction: Transaction
  readonly timeSeconds: number
  /** The height of the tip at that time. */
  readonly height: number
}

const maxBytes = 50_000_000

/**
 * Transactions that were once in the mempool or in a disconnected block, so that the node can report
 * what happened to them. They are ordered by their latest sightings, and the oldest are evicted first.
 */
export class Sightings {
  readonly #byId = new Map<Identifier, Sighting>()
  #bytes = 0

  constructor(earlier: readonly Sighting[] = []) {
    for (const sighting of earlier) this.note(sighting)
  }

  get all(): Sighting[] {
    return [...this.#byId.values()]
  }

  get size(): number {
    return this.#byId.size
  }

  get(id: Identifier): Sighting | undefined {
    return this.#byId.get(id)
  }

  note(sighting: Sighting): void {
    const first = this.#byId.get(sighting.transaction.id)
    this.#byId.delete(sighting.transaction.id)
    this.#byId.set(sighting.transaction.id, first ?? sighting)
    if (first) return
    this.#bytes += transactionSize(sighting.transaction)
    for (const [id, { transaction }] of this.#byId) {
      if (this.#bytes <= maxBytes) return
      this.#byId.delete(id)
      this.#bytes -= transactionSize(transaction)
    }
  }
}
