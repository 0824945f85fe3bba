import type { Transaction } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'

/**
 * A wallet's transactions in the order in which it learned of them, which neither a block nor a conflict
 * changes. Clients page through this order, and poll its end.
 */
export class Arrivals {
  readonly #node: RegtestNode
  readonly #keep: (id: string) => void
  /** A txid that a revert has removed, and that came again, counts at its last position. */
  readonly #ids: string[] = []
  readonly #positions = new Map<string, number>()
  /** Includes every txid that is not in the chain. The others are removed when it is read. */
  readonly #unconfirmed = new Set<string>()

  /** @param keep is called with each further txid */
  constructor(node: RegtestNode, earlier: readonly string[], keep: (id: string) => void) {
    this.#node = node
    this.#keep = keep
    for (const id of earlier) this.#append(id)
  }

  has(id: string): boolean {
    return this.#positions.has(id)
  }

  /** Notes a transaction that is new, or that may have left the chain. */
  note(id: string): void {
    if (this.has(id)) return void this.#unconfirmed.add(id)
    this.#append(id)
    this.#keep(id)
  }

  /** Forgets the transactions that the node has lost in a revert. */
  prune(): void {
    for (const id of this.#unconfirmed) {
      if (this.#node.everSeen(id)) continue
      this.#positions.delete(id)
      this.#unconfirmed.delete(id)
    }
  }

  *newestFirst(): Generator<Transaction> {
    for (let position = this.#ids.length - 1; position >= 0; position -= 1) {
      const id = this.#ids[position] as string
      const transaction = this.#positions.get(id) === position && this.#node.everSeen(id)
      if (transaction) yield transaction
    }
  }

  /** Those that are not in the chain up to this height, the oldest first. */
  after(height: number): Transaction[] {
    const node = this.#node
    for (const id of this.#unconfirmed) if (node.history.get(id)) this.#unconfirmed.delete(id)
    const ids = [...this.#unconfirmed]
    for (let entry = node.blockAt(height + 1); entry; entry = node.blockAt(entry.height + 1))
      for (const { id } of node.machine.bodyOf(entry)?.transactions ?? [])
        if (this.has(id)) ids.push(id)
    const positionOf = (id: string) => this.#positions.get(id) as number
    return ids
      .sort((one, other) => positionOf(one) - positionOf(other))
      .flatMap((id) => node.everSeen(id) ?? [])
  }

  /** Those that were replaced, evicted, or lost in a reorg. */
  dropped(): Transaction[] {
    return this.after(this.#node.tip.height).filter(({ id }) => !this.#node.transaction(id))
  }

  #append(id: string): void {
    this.#positions.set(id, this.#ids.push(id) - 1)
    this.#unconfirmed.add(id)
  }
}
