import type { Identifier } from '@quorate/bitcoin-rules'
import type { MempoolEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'

/**
 * Indexes mempool transactions by the scripts that they pay to or spend from. It compares itself with
 * the mempool on every query, so it misses no change, and hashes each transaction once.
 */
export class MempoolIndex {
  readonly #node: RegtestNode
  readonly #scripts = new Map<Identifier, ReadonlySet<string>>()
  readonly #found = new Map<string, Set<Identifier>>()

  constructor(node: RegtestNode) {
    this.#node = node
  }

  /** In order of arrival. */
  of(scriptHash: string): MempoolEntry[] {
    this.#syncWithMempool()
    const { pool } = this.#node.machine
    return [...(this.#found.get(scriptHash) ?? [])].flatMap((id) => pool.get(id) ?? [])
  }

  #syncWithMempool(): void {
    const { pool } = this.#node.machine
    for (const id of this.#scripts.keys()) if (!pool.has(id)) this.#remove(id)
    for (const [id, pooled] of pool) if (!this.#scripts.has(id)) this.#add(id, pooled)
  }

  #add(id: Identifier, { transaction }: MempoolEntry): void {
    const outputs = [...transaction.outputs, ...this.#node.spentBy(transaction)]
    const scripts = new Set(outputs.map(({ lockingScript }) => scriptHashOf(lockingScript)))
    this.#scripts.set(id, scripts)
    for (const script of scripts) {
      const known = this.#found.get(script)
      if (known === undefined) this.#found.set(script, new Set([id]))
      else known.add(id)
    }
  }

  #remove(id: Identifier): void {
    for (const script of this.#scripts.get(id) ?? []) {
      const known = this.#found.get(script)
      known?.delete(id)
      if (known?.size === 0) this.#found.delete(script)
    }
    this.#scripts.delete(id)
  }
}
