import {
  finalSequence,
  outpointOf,
  Transaction,
  type TransactionInput,
  type TransactionOutput,
} from '@quorate/core/bitcoin-rules'
import type { AddressType } from '../keys/output-scripts.ts'
import { isUnlocked, longestUnlocking, noUnlocking, termsOf } from '../keys/spending-conditions.ts'
import { feeFor, isDust, sumOf, virtualSize } from '../policy/fees.ts'
import { RpcError } from '../rpc-error.ts'
import type { Wallet, WalletCoin } from './wallet.ts'

/** What a payment is to be like. */
export interface PaymentWish {
  readonly outputs: readonly TransactionOutput[]
  /** These are spent in any case. */
  readonly inputs?: readonly TransactionInput[]
  /** Which further coins may be spent. Left out: all but those that others can still take back. */
  readonly mayAdd?: (coin: WalletCoin) => boolean
  /** Satoshis per 1,000 virtual bytes. */
  readonly feeRate?: number | undefined
  /** The outputs at these places pay the fee, in equal parts. */
  readonly feePayers?: readonly number[]
  readonly changeTo?: Uint8Array | undefined
  readonly changeType?: AddressType | undefined
  /** Left out: the change comes last. */
  readonly changePosition?: number | undefined
  readonly replaceable?: boolean
  readonly lockTime?: number
  readonly version?: number
}

/** A payment that only lacks its signatures. */
export interface Funded {
  readonly transaction: Transaction
  readonly fee: number
  /** -1 if there is no change. */
  readonly changePosition: number
}

/** With both the lock time counts. The first also says that the payment may be replaced (BIP125). */
export const sequences = { replaceable: finalSequence - 2, lockable: finalSequence - 1 } as const

export function inputOf(
  previousId: string,
  previousIndex: number,
  sequence: number = sequences.replaceable,
): TransactionInput {
  return { previousId, previousIndex, sequence, ...noUnlocking }
}

/**
 * Adds coins to a payment, the oldest first, and change.
 * @throws RpcError
 */
export function fund(wallet: Wallet, wish: PaymentWish): Funded {
  const { outputs, feePayers = [], changePosition = outputs.length } = wish
  const { version = 2, lockTime = wallet.node.tip.height } = wish
  if (outputs.length === 0)
    throw new RpcError('invalidParameter', 'TX must have at least one output')
  if (outputs.some(isDust)) throw new RpcError('insufficientFunds', 'Transaction amount too small')
  if (changePosition < 0 || changePosition > outputs.length)
    throw new RpcError('invalidParameter', 'changePosition out of bounds')

  const { inputs, value } = chooseInputs(wallet, wish)
  const surplus = value - sumOf(outputs)
  const change = changeOf(wallet, wish, inputs, surplus)
  const ownFee = surplus - (change?.value ?? 0)
  const fee = feePayers.length === 0 ? ownFee : feeOf(wallet, wish, inputs, change)
  const paid = withFeeTaken(outputs, feePayers, fee - ownFee)
  const all = change === undefined ? paid : paid.toSpliced(changePosition, 0, change)
  return {
    transaction: new Transaction({ version, inputs, outputs: all, lockTime }),
    fee,
    changePosition: change === undefined ? -1 : changePosition,
  }
}

/** The coins that a wallet spends without being told to. */
export function freeCoins(
  wallet: Wallet,
  mayAdd = (coin: WalletCoin) => !coin.untrusted,
): WalletCoin[] {
  return wallet
    .coins()
    .filter(
      (coin) =>
        coin.mature &&
        coin.script.keys.length > 0 &&
        !wallet.locked.has(coin.outpoint) &&
        mayAdd(coin),
    )
}

function chooseInputs(wallet: Wallet, wish: PaymentWish) {
  const inputs = [...(wish.inputs ?? [])]
  const named = new Set(inputs.map((input) => outpointOf(input.previousId, input.previousIndex)))
  const free = freeCoins(wallet, wish.mayAdd)
    .filter(({ outpoint }) => !named.has(outpoint))
    .reverse()
  const sequence = wish.replaceable === false ? sequences.lockable : sequences.replaceable
  const wanted = () => sumOf(wish.outputs) + ownFeeOf(wallet, wish, inputs)
  let value = sumOf(inputs.map((input) => spentBy(wallet, input)))
  // Further coins raise the fee, which may call for more of them.
  for (let goal = wanted(); value < goal; goal = wanted()) {
    while (value < goal) {
      const next = free.pop()
      if (next === undefined) throw new RpcError('insufficientFunds', 'Insufficient funds')
      inputs.push(inputOf(next.id, next.index, sequence))
      value += next.coin.value
    }
  }
  return { inputs, value }
}

/** @returns undefined if what is left is not worth an output */
function changeOf(
  wallet: Wallet,
  wish: PaymentWish,
  inputs: readonly TransactionInput[],
  surplus: number,
): TransactionOutput | undefined {
  if (surplus === ownFeeOf(wallet, wish, inputs)) return undefined
  const lockingScript = wish.changeTo ?? wallet.keys.next(wish.changeType, true).lockingScript
  const value = surplus - ownFeeOf(wallet, wish, inputs, { value: 0, lockingScript })
  return isDust({ value, lockingScript }) ? undefined : { value, lockingScript }
}

/** The fee, unless the recipients pay it. */
const ownFeeOf: typeof feeOf = (wallet, wish, inputs, change) =>
  wish.feePayers?.length ? 0 : feeOf(wallet, wish, inputs, change)

function feeOf(
  wallet: Wallet,
  wish: PaymentWish,
  inputs: readonly TransactionInput[],
  change?: TransactionOutput,
): number {
  const asIfSigned = inputs.map((input) => {
    const { lockingScript } = spentBy(wallet, input)
    const terms = termsOf(lockingScript, wallet.keys.ofScript(lockingScript) ?? { keys: [] })
    if (terms !== undefined) return { ...input, ...longestUnlocking(terms) }
    if (isUnlocked(input)) return input
    throw new RpcError(
      'walletError',
      `Not solvable pre-selected input ${input.previousId}:${input.previousIndex}`,
    )
  })
  const outputs = wish.outputs.concat(change ?? [])
  const size = virtualSize({ version: 2, inputs: asIfSigned, outputs, lockTime: 0 })
  return feeFor(size, wish.feeRate ?? wallet.feeRate ?? wallet.node.feeRate)
}

/** @throws RpcError if the node does not know the coin */
export function spentBy(
  { node }: Wallet,
  { previousId, previousIndex }: TransactionInput,
): TransactionOutput {
  const outpoint = outpointOf(previousId, previousIndex)
  const output = node.output(outpoint)
  if (output === undefined)
    throw new RpcError('walletError', `Not found pre-selected input ${outpoint}`)
  return output
}

/** The first payer also pays what cannot be divided. */
function withFeeTaken(
  outputs: readonly TransactionOutput[],
  payers: readonly number[],
  fee: number,
): TransactionOutput[] {
  const paid = outputs.map((output, place) => {
    if (!payers.includes(place)) return output
    const share = Math.trunc(fee / payers.length) + (place === payers[0] ? fee % payers.length : 0)
    return { ...output, value: output.value - share }
  })
  if (!paid.some((output) => output.value < 0 || isDust(output))) return paid
  throw new RpcError('insufficientFunds', 'The transaction amount is too small to pay the fee')
}
