import type { Block, Coin, Identifier, Outpoint, Transaction } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { scriptHashOf } from './script-hash.ts'

/** A transaction in the active chain, and its position. */
export interface ConfirmedTransaction {
  readonly transaction: Transaction
  readonly block: BlockEntry
  /** Its index in the block; the coinbase is 0. */
  readonly position: number
  /** The coins that it spends, in the order of its inputs; none for a coinbase. */
  readonly spent: readonly Coin[]
}

/**
 * The transaction index: finds transactions of the active chain by txid, by script hash and by spent
 * outpoint. It follows reorgs.
 */
export class History {
  /** The blocks that it knows, the last one at the end. */
  readonly #blocks: Block[] = []
  readonly #byId = new Map<Identifier, ConfirmedTransaction>()
  readonly #byScript = new Map<string, ConfirmedTransaction[]>()
  readonly #bySpent = new Map<Outpoint, Identifier>()

  get size(): number {
    return this.#byId.size
  }

  get(id: Identifier): ConfirmedTransaction | undefined {
    return this.#byId.get(id)
  }

  /** The transactions that pay to a script or spend from it, in the order of the chain. */
  ofScript(scriptHash: string): readonly ConfirmedTransaction[] {
    return this.#byScript.get(scriptHash) ?? []
  }

  /** Which transaction spent a coin. */
  spenderOf(outpoint: Outpoint): Identifier | undefined {
    return this.#bySpent.get(outpoint)
  }

  /** @param inputCoins the coins that the block's transactions spend, in the order of their inputs */
  connect(block: BlockEntry, body: Block, inputCoins: readonly Coin[]): void {
    this.#blocks.push(body)
    let input = 0
    for (const [position, transaction] of body.transactions.entries()) {
      const inputs = position === 0 ? 0 : transaction.inputs.length
      const spent = inputCoins.slice(input, input + inputs)
      input += inputs
      const confirmed = { transaction, block, position, spent }
      this.#byId.set(transaction.id, confirmed)
      for (const script of scriptsOf(confirmed)) {
        const known = this.#byScript.get(script)
        if (known === undefined) this.#byScript.set(script, [confirmed])
        else known.push(confirmed)
      }
      if (position > 0) {
        for (const outpoint of transaction.spends) this.#bySpent.set(outpoint, transaction.id)
      }
    }
  }

  /** Takes back the block that was connected last. @returns its transactions */
  disconnect(): readonly Transaction[] {
    const transactions = this.#blocks.pop()?.transactions ?? []
    for (const transaction of transactions.toReversed()) {
      const confirmed = this.#byId.get(transaction.id)
      if (confirmed === undefined) continue
      this.#byId.delete(transaction.id)
      for (const script of scriptsOf(confirmed)) this.#byScript.get(script)?.pop()
      for (const outpoint of transaction.spends) this.#bySpent.delete(outpoint)
    }
    return transactions
  }
}

/** The scripts that a transaction pays to or spends from, each once. */
function scriptsOf({ transaction, spent }: ConfirmedTransaction): Set<string> {
  return new Set(
    [...transaction.outputs, ...spent].map(({ lockingScript }) => scriptHashOf(lockingScript)),
  )
}
