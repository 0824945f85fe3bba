import { Transaction } from '@quorate/bitcoin-rules'
import { emptySatisfaction } from '../keys/spending-conditions.ts'
import { sumOf } from '../policy/fees.ts'
import type { Wallet } from '../wallet/wallet.ts'

/** Sends a payment's coins back to the payer. */
export function takeBackTransaction(payment: Transaction, wallet: Wallet): Transaction {
  const inputs = payment.inputs.map((input) => ({ ...input, ...emptySatisfaction }))
  const lockingScript = wallet.keys.next(undefined).scriptPubKey
  const outputs = [{ value: returnedValue(payment), lockingScript }]
  return wallet.sign(new Transaction({ ...payment, inputs, outputs }))
}

/** Recognises the result of `takeBackTransaction` by its form, so that a node need not store the link. */
export function isTakeBackOf(payment: Transaction, candidate: Transaction): boolean {
  return (
    candidate.outputs.length === 1 &&
    candidate.inputs.length === payment.inputs.length &&
    candidate.inputs.every(
      ({ sequence }, i) =>
        candidate.spends[i] === payment.spends[i] && sequence === payment.inputs[i]?.sequence,
    ) &&
    candidate.id !== payment.id &&
    sumOf(candidate.outputs) === returnedValue(payment)
  )
}

/** One more satoshi of fee makes the transaction differ even from a payment that sends everything back. */
function returnedValue(payment: Transaction): number {
  return Math.max(0, sumOf(payment.outputs) - 1)
}
