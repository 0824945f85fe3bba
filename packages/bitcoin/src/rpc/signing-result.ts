import type { Transaction } from '@quorate/core/bitcoin-rules'
import { mempoolScriptFlags, scriptErrors } from '@quorate/core/bitcoin-rules/script'
import { toHex } from '@quorate/core/model'
import type { SpentOutputs } from '../keys/signing.ts'
import type { Psbt } from '../psbt/psbt.ts'
import { extracted, spentOutputsOf } from '../psbt/roles.ts'
import { verifyScripts } from '../scripts.ts'
import { transactionHex } from './transaction-view.ts'

/** The result of the methods that sign a raw transaction. It reports the first input that fails. */
export function signingResult(transaction: Transaction, spent: SpentOutputs): object {
  const hex = transactionHex(transaction)
  const failure = firstFailure(transaction, spent)
  const input = failure && transaction.inputs[failure.index]
  if (input === undefined) return { hex, complete: true }
  const error = {
    txid: input.previousId,
    vout: input.previousIndex,
    witness: input.witness.map((item) => toHex(item)),
    scriptSig: toHex(input.unlockingScript),
    sequence: input.sequence,
    error: failure?.reason,
  }
  return { hex, complete: false, errors: [error] }
}

/** The transaction of a PSBT, if all its inputs are final and Script accepts them. */
export function completed(psbt: Psbt): Transaction | undefined {
  const transaction = extracted(psbt)
  return transaction && !firstFailure(transaction, spentOutputsOf(psbt)) ? transaction : undefined
}

function firstFailure(transaction: Transaction, spent: SpentOutputs) {
  if (!spent.every((coin) => coin !== undefined))
    return { index: spent.indexOf(undefined), reason: 'Input not found or already spent' }
  const failure = verifyScripts(transaction, spent, mempoolScriptFlags)
  return failure && { index: failure.inputIndex, reason: scriptErrors[failure.reason] }
}
