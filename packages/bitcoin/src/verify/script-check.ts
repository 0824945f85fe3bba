import {
  type Block,
  checkScripts,
  type Outpoint,
  outpointOf,
  type RuleViolation,
  type TransactionOutput,
} from '@quorate/bitcoin-rules'
import type { ScriptFlags, VerifyScripts } from '@quorate/bitcoin-rules/script'

/** Runs the scripts, and so checks the signatures, of each transaction whose spent outputs are all in the file. */
export class ScriptCheck {
  /** The transactions whose scripts were run, in the blocks that have passed. */
  checked = 0
  readonly #verifyScripts: VerifyScripts
  readonly #unspent = new Map<Outpoint, TransactionOutput>()

  constructor(verifyScripts: VerifyScripts) {
    this.#verifyScripts = verifyScripts
  }

  /** Earlier blocks must have been checked. */
  check({ transactions }: Block, flags: ScriptFlags): RuleViolation | undefined {
    let checked = 0
    for (const transaction of transactions) {
      const spent = transaction.spends.map((outpoint) => this.#unspent.get(outpoint))
      if (!transaction.isCoinbase && spent.every((output) => output !== undefined)) {
        const broken = checkScripts(transaction, spent, this.#verifyScripts, flags)
        if (broken !== undefined) return broken
        checked += 1
      }
      for (const outpoint of transaction.spends) this.#unspent.delete(outpoint)
      for (const [index, output] of transaction.outputs.entries()) {
        this.#unspent.set(outpointOf(transaction.id, index), output)
      }
    }
    this.checked += checked
    return undefined
  }
}
