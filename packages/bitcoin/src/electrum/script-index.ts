import { hash } from 'node:crypto'
import type { Identifier, Outpoint, Transaction } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { MempoolIndex } from './mempool-index.ts'

/** A transaction in the history of a script, as the protocol shows it. */
export interface HistoryItem {
  readonly tx_hash: Identifier
  /** The block height; 0 in the mempool, or -1 with an unconfirmed parent. */
  readonly height: number
  /** In satoshis; only for mempool transactions. */
  readonly fee?: number
}

/** The history and balance of each script hash, as Electrum clients query them. */
export class ScriptIndex {
  readonly #node: RegtestNode
  readonly #pool: MempoolIndex

  constructor(node: RegtestNode) {
    this.#node = node
    this.#pool = new MempoolIndex(node)
  }

  /** All transactions that touch the script: confirmed ones in chain order, then the mempool's. */
  history(scriptHash: string): HistoryItem[] {
    const confirmed = this.#node.history
      .ofScript(scriptHash)
      .map(({ transaction, block }) => ({ tx_hash: transaction.id, height: block.height }))
    return [...confirmed, ...this.unconfirmed(scriptHash)]
  }

  /**
   * The script's mempool transactions. Those with unconfirmed parents come last, and ties go to the
   * lower txid.
   */
  unconfirmed(scriptHash: string): HistoryItem[] {
    const { pool } = this.#node.machine
    return this.#pool
      .of(scriptHash)
      .map(({ transaction, fee }) => ({
        tx_hash: transaction.id,
        height: transaction.inputs.some(({ previousId }) => pool.has(previousId)) ? -1 : 0,
        fee,
      }))
      .sort((one, other) => other.height - one.height || (one.tx_hash < other.tx_hash ? -1 : 1))
  }

  /** Changes whenever the history does; null if there is none. */
  status(scriptHash: string): string | null {
    const items = this.history(scriptHash).map((item) => `${item.tx_hash}:${item.height}:`)
    return items.length === 0 ? null : hash('sha256', items.join(''))
  }

  /** In satoshis. `unconfirmed` is the net effect of mempool transactions. */
  balance(scriptHash: string): { readonly confirmed: number; readonly unconfirmed: number } {
    const transactions = this.#node.history.ofScript(scriptHash)
    const confirmed = transactions.reduce(
      (sum, { transaction }) => sum + this.#unspentOnChain(transaction, scriptHash),
      0,
    )
    const total = this.#node.unspent(scriptHash).reduce((sum, { coin }) => sum + coin.value, 0)
    return { confirmed, unconfirmed: total - confirmed }
  }

  #unspentOnChain({ outputs, creates }: Transaction, scriptHash: string): number {
    const { coins } = this.#node.machine
    return outputs.reduce((sum, { lockingScript, value }, i) => {
      const isUnspent = coins.get(creates[i] as Outpoint) !== undefined
      return isUnspent && scriptHashOf(lockingScript) === scriptHash ? sum + value : sum
    }, 0)
  }
}
