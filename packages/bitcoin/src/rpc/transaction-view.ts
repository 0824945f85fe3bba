import {
  type Coin,
  encodeTransaction,
  type Transaction,
  type TransactionInput,
  transactionSize,
  transactionWeight,
} from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import { sumOf, virtualSize } from '../policy/fees.ts'
import { Amount } from './amount.ts'
import { scriptText } from './script-text.ts'
import { scriptView } from './script-view.ts'

export interface TransactionViewOptions {
  readonly withHex?: boolean
  /** The spent coins, from which the fee is computed. */
  readonly spent?: readonly Coin[] | undefined
  /** Whether each input shows the coin that it spends. */
  readonly withPrevious?: boolean
}

/** A transaction as Bitcoin Core decodes it. */
export function transactionView(
  transaction: Transaction,
  { withHex, spent, withPrevious }: TransactionViewOptions = {},
): object {
  const { inputs, outputs, isCoinbase } = transaction
  return {
    txid: transaction.id,
    hash: transaction.witnessId,
    version: transaction.version,
    size: transactionSize(transaction),
    vsize: virtualSize(transaction),
    weight: transactionWeight(transaction),
    locktime: transaction.lockTime,
    vin: inputs.map((input, i) => ({
      ...(isCoinbase ? { coinbase: toHex(input.unlockingScript) } : spendingView(input)),
      ...witnessView(input),
      ...(withPrevious && spent?.[i] && { prevout: coinView(spent[i]) }),
      sequence: input.sequence,
    })),
    vout: outputs.map(({ value, lockingScript }, n) => ({
      value: new Amount(value),
      n,
      scriptPubKey: scriptView(lockingScript),
    })),
    ...(spent && !isCoinbase && { fee: new Amount(feeOf(transaction, spent)) }),
    ...(withHex && { hex: transactionHex(transaction) }),
  }
}

export function transactionHex(transaction: Transaction): string {
  return toHex(encodeTransaction(transaction))
}

/** A transaction's fee, in satoshis. */
export function feeOf({ outputs }: Transaction, spent: Transaction['outputs']): number {
  return sumOf(spent) - sumOf(outputs)
}

function spendingView({ previousId, previousIndex, unlockingScript }: TransactionInput): object {
  return {
    txid: previousId,
    vout: previousIndex,
    scriptSig: { asm: scriptText(unlockingScript, true), hex: toHex(unlockingScript) },
  }
}

function witnessView({ witness }: TransactionInput): object {
  return witness.length === 0 ? {} : { txinwitness: witness.map((item) => toHex(item)) }
}

function coinView({ coinbase, height, value, lockingScript }: Coin): object {
  return {
    generated: coinbase,
    height,
    value: new Amount(value),
    scriptPubKey: scriptView(lockingScript),
  }
}
