import type { Outpoint } from '@quorate/core/bitcoin-rules'
import {
  finalSequence,
  outpointOf,
  Transaction,
  type TransactionInput,
  type TransactionOutput,
} from '@quorate/core/bitcoin-rules'
import type { AddressType } from '../keys/output-scripts.ts'
import {
  conditionsOf,
  emptySatisfaction,
  hasSatisfaction,
  maxSatisfaction,
} from '../keys/spending-conditions.ts'
import type { RegtestNode, UnspentOutput } from '../node/regtest-node.ts'
import { feeFor, isDust, sumOf, virtualSize } from '../policy/fees.ts'
import { RpcError } from '../rpc-error.ts'
import type { OwnScript, WalletKeys } from './wallet-keys.ts'

export interface WalletCoin extends UnspentOutput {
  readonly script: OwnScript
  readonly confirmations: number
  /** Whether it may be spent in the next block. */
  readonly mature: boolean
  /** Unconfirmed and not the wallet's own change, so the sender could still double-spend it. */
  readonly untrusted: boolean
}

/** The wallet interface that coin selection needs. */
interface FundingSource {
  readonly node: RegtestNode
  readonly keys: WalletKeys
  readonly locked: ReadonlySet<Outpoint>
  readonly feeRate: number | undefined
  coins(): WalletCoin[]
}

/** The outputs and options of a payment. */
export interface PaymentRequest {
  readonly outputs: readonly TransactionOutput[]
  /** Preselected inputs, which are always spent. */
  readonly inputs?: readonly TransactionInput[]
  /** Which other coins may be selected (default: all trusted coins). */
  readonly mayAdd?: (coin: WalletCoin) => boolean
  /** Satoshis per 1,000 virtual bytes. */
  readonly feeRate?: number | undefined
  /** The outputs at these indexes pay the fee, in equal parts. */
  readonly feePayers?: readonly number[]
  readonly changeTo?: Uint8Array | undefined
  readonly changeType?: AddressType | undefined
  /** Default: after the other outputs. */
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

/** Both enable the lock time. The first also signals replace-by-fee (BIP125). */
export const sequences = { replaceable: finalSequence - 2, lockable: finalSequence - 1 } as const

export function inputOf(
  previousId: string,
  previousIndex: number,
  sequence: number = sequences.replaceable,
): TransactionInput {
  return { previousId, previousIndex, sequence, ...emptySatisfaction }
}

/**
 * Coin selection: adds inputs to a payment, oldest first, and a change output.
 * @throws RpcError
 */
export function fund(wallet: FundingSource, request: PaymentRequest): Funded {
  const { outputs, feePayers = [], changePosition = outputs.length } = request
  const { version = 2, lockTime = wallet.node.tip.height } = request
  if (outputs.length === 0)
    throw new RpcError('invalidParameter', 'TX must have at least one output')
  if (outputs.some(isDust)) throw new RpcError('insufficientFunds', 'Transaction amount too small')
  if (changePosition < 0 || changePosition > outputs.length)
    throw new RpcError('invalidParameter', 'changePosition out of bounds')

  const { inputs, value } = chooseInputs(wallet, request)
  const surplus = value - sumOf(outputs)
  const change = changeOf(wallet, request, inputs, surplus)
  const ownFee = surplus - (change?.value ?? 0)
  const fee = feePayers.length === 0 ? ownFee : feeOf(wallet, request, inputs, change)
  const paid = withFeeTaken(outputs, feePayers, fee - ownFee)
  const all = change === undefined ? paid : paid.toSpliced(changePosition, 0, change)
  return {
    transaction: new Transaction({ version, inputs, outputs: all, lockTime }),
    fee,
    changePosition: change === undefined ? -1 : changePosition,
  }
}

/** The coins that are available for automatic selection. */
export function freeCoins(
  wallet: FundingSource,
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

function chooseInputs(wallet: FundingSource, request: PaymentRequest) {
  const inputs = [...(request.inputs ?? [])]
  const named = new Set(inputs.map((input) => outpointOf(input.previousId, input.previousIndex)))
  const free = freeCoins(wallet, request.mayAdd)
    .filter(({ outpoint }) => !named.has(outpoint))
    .reverse()
  const sequence = request.replaceable === false ? sequences.lockable : sequences.replaceable
  const wanted = () => sumOf(request.outputs) + ownFeeOf(wallet, request, inputs)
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

/** @returns undefined if the change would be dust */
function changeOf(
  wallet: FundingSource,
  request: PaymentRequest,
  inputs: readonly TransactionInput[],
  surplus: number,
): TransactionOutput | undefined {
  if (surplus === ownFeeOf(wallet, request, inputs)) return undefined
  const scriptPubKey = request.changeTo ?? wallet.keys.next(request.changeType, true).scriptPubKey
  const value =
    surplus - ownFeeOf(wallet, request, inputs, { value: 0, lockingScript: scriptPubKey })
  return isDust({ value, lockingScript: scriptPubKey })
    ? undefined
    : { value, lockingScript: scriptPubKey }
}

/** The fee, unless the recipients pay it. */
const ownFeeOf: typeof feeOf = (wallet, request, inputs, change) =>
  request.feePayers?.length ? 0 : feeOf(wallet, request, inputs, change)

function feeOf(
  wallet: FundingSource,
  request: PaymentRequest,
  inputs: readonly TransactionInput[],
  change?: TransactionOutput,
): number {
  const asIfSigned = inputs.map((input) => {
    const { lockingScript } = spentBy(wallet, input)
    const conditions = conditionsOf(
      lockingScript,
      wallet.keys.ofScript(lockingScript) ?? { keys: [] },
    )
    if (conditions !== undefined) return { ...input, ...maxSatisfaction(conditions) }
    if (hasSatisfaction(input)) return input
    throw new RpcError(
      'walletError',
      `Not solvable pre-selected input ${input.previousId}:${input.previousIndex}`,
    )
  })
  const outputs = request.outputs.concat(change ?? [])
  const size = virtualSize({ version: 2, inputs: asIfSigned, outputs, lockTime: 0 })
  return feeFor(size, request.feeRate ?? wallet.feeRate ?? wallet.node.feeRate)
}

/** @throws RpcError if the node does not know the coin */
export function spentBy(
  { node }: FundingSource,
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
  const paid = outputs.map((output, index) => {
    if (!payers.includes(index)) return output
    const share = Math.trunc(fee / payers.length) + (index === payers[0] ? fee % payers.length : 0)
    return { ...output, value: output.value - share }
  })
  if (!paid.some((output) => output.value < 0 || isDust(output))) return paid
  throw new RpcError('insufficientFunds', 'The transaction amount is too small to pay the fee')
}
