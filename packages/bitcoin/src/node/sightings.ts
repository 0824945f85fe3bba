import { type Identifier, type Transaction, transactionSize } from '@quorate/core/bitcoin-rules'

/** When a transaction was first seen outside of the active chain. */
export interface Observation {
  readonly transaction: Transaction
  readonly timeSeconds: number
  /** The height of the tip at that time. */
  readonly height: number
}

const maxBytes = 50_000_000

/**
 * Transactions that were once in the mempool or in a disconnected block, so that the node can report
 * what happened to them. The oldest are evicted first.
 */
export class Sightings {
  readonly #byId = new Map<Identifier, Observation>()
  #bytes = 0

  constructor(earlier: readonly Observation[] = []) {
    for (const sighting of earlier) this.note(sighting)
  }

  get all(): Observation[] {
    return [...this.#byId.values()]
  }

  get(id: Identifier): Observation | undefined {
    return this.#byId.get(id)
  }

  note(sighting: Observation): void {
    if (this.#byId.has(sighting.transaction.id)) return
    this.#byId.set(sighting.transaction.id, sighting)
    this.#bytes += transactionSize(sighting.transaction)
    for (const [id, { transaction }] of this.#byId) {
      if (this.#bytes <= maxBytes) return
      this.#byId.delete(id)
      this.#bytes -= transactionSize(transaction)
    }
  }
}
