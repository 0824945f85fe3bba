import type { Transaction } from '../transaction.ts'
import type { TransactionOutput } from '../transaction-fields.ts'
import type { ScriptError } from './script-errors.ts'
import type { ScriptFlags } from './script-flags.ts'

/**
 * Verifies the scripts of all inputs of a non-coinbase transaction at once, because they share most of
 * their sighash data. `spentOutputs` are in input order, and `flags` come from `script-flags.ts`.
 * @param firstInput earlier inputs are skipped (default: 0)
 * @returns the first failing input and the reason; `undefined` if all pass
 */
export type VerifyScripts = (
  transaction: Transaction,
  spentOutputs: readonly TransactionOutput[],
  flags: ScriptFlags,
  firstInput?: number,
) => ScriptFailure | undefined

/** The input whose scripts failed, and why. */
interface ScriptFailure {
  readonly inputIndex: number
  /** Bitcoin Core's name for it; its text is in `scriptErrors`. */
  readonly reason: ScriptError
}
