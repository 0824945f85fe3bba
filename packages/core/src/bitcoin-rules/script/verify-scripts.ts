import type { Transaction, TransactionOutput } from '../transaction.ts'
import type { ScriptError } from './script-errors.ts'
import type { ScriptFlags } from './script-flags.ts'

/**
 * How a chain asks Script whether a transaction may spend its coins: all inputs at once, since they
 * share most of what their signatures cover. `spentOutputs` are the coins in the order of the inputs.
 * `flags` come from `script-flags.ts`. The transaction is no coinbase.
 * @returns the first input that may not, and why; `undefined` if all may
 */
export type VerifyScripts = (
  transaction: Transaction,
  spentOutputs: readonly TransactionOutput[],
  flags: ScriptFlags,
) => ScriptFailure | undefined

export interface ScriptFailure {
  readonly inputIndex: number
  /** Bitcoin Core's name for it; its text is in `scriptErrors`. */
  readonly reason: ScriptError
}
