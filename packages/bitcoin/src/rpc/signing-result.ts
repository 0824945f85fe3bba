import type { Transaction, TransactionInput } from '@quorate/bitcoin-rules'
import { mempoolScriptFlags, op, scriptErrors } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import type { SpentOutputs } from '../keys/signing.ts'
import type { Psbt } from '../psbt/psbt.ts'
import { extracted, spentOutputsOf } from '../psbt/roles.ts'
import { verifyScripts } from '../scripts.ts'
import { transactionHex } from './transaction-view.ts'

/** Stands in for a coin that is not known. No input can spend it. */
const unknownCoin = { value: 0, lockingScript: Uint8Array.of(op.RETURN) }

/** The result of the methods that sign a raw transaction. */
export function signingResult(transaction: Transaction, spent: SpentOutputs): object {
  const hex = transactionHex(transaction)
  const errors = Array.from(failuresOf(transaction, spent), ({ input, error }) => ({
    txid: input.previousId,
    vout: input.previousIndex,
    witness: input.witness.map((item) => toHex(item)),
    scriptSig: toHex(input.unlockingScript),
    sequence: input.sequence,
    error,
  }))
  return errors.length === 0 ? { hex, complete: true } : { hex, complete: false, errors }
}

/** The transaction of a PSBT, if all its inputs are final and Script accepts them. */
export function completed(psbt: Psbt): Transaction | undefined {
  const transaction = extracted(psbt)
  return transaction && failuresOf(transaction, spentOutputsOf(psbt)).next().done
    ? transaction
    : undefined
}

function* failuresOf(transaction: Transaction, spent: SpentOutputs) {
  const coins = spent.map((coin) => coin ?? unknownCoin)
  const failureFrom = (index: number) =>
    verifyScripts(transaction, coins, mempoolScriptFlags, index)
  for (let failure = failureFrom(0); failure; failure = failureFrom(failure.inputIndex + 1)) {
    const { inputIndex, reason } = failure
    const error = spent[inputIndex] ? scriptErrors[reason] : 'Input not found or already spent'
    yield { input: transaction.inputs[inputIndex] as TransactionInput, error }
  }
}
