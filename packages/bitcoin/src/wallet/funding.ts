import type { Outpoint } from '@quorate/bitcoin-rules'
import {
  finalSequence,
  outpointOf,
  Transaction,
  type TransactionInput,
  type TransactionOutput,
  transactionWeight,
} from '@quorate/bitcoin-rules'
import type { AddressType } from '../keys/output-scripts.ts'
import { maxSatisfactionByScript } from '../keys/script-paths.ts'
import {
  conditionsOf,
  emptySatisfaction,
  hasSatisfaction,
  maxSatisfaction,
  type SigningData,
} from '../keys/spending-conditions.ts'
import type { RegtestNode, UnspentOutput } from '../node/regtest-node.ts'
import { feeFor, isDustAt, sumOf } from '../policy/fees.ts'
import { childrenOf, parentsOf } from '../policy/mempool-graph.ts'
import { isTruc, maxChildVbytes } from '../policy/truc.ts'
import { RpcError } from '../rpc-error.ts'
import { ancestorFeeOf, defaultFeeRateOf } from './wallet-fees.ts'
import type { OwnScript, WalletKeys } from './wallet-keys.ts'
import { changeTypeOf, type WalletSettings } from './wallet-settings.ts'

export interface WalletCoin extends UnspentOutput {
  readonly script: OwnScript
  readonly confirmations: number
  /** Whether it may be spent in the next block. */
  readonly mature: boolean
  /** A stranger could still double-spend it, or one of its unconfirmed ancestors. */
  readonly untrusted: boolean
}

/** The wallet interface that coin selection needs. */
interface FundingSource {
  readonly node: RegtestNode
  readonly keys: WalletKeys
  readonly settings: WalletSettings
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
  /** Whether other coins may be selected at all (default: true). */
  readonly addsInputs?: boolean
  /** Satoshis per 1,000 virtual bytes. */
  readonly feeRate?: number | undefined
  /** Whether the fee also lifts unconfirmed ancestors to that rate (default: true). */
  readonly paysForAncestors?: boolean
  /** The outputs at these indexes pay the fee, in equal parts. */
  readonly feePayers?: readonly number[]
  readonly changeTo?: Uint8Array | undefined
  readonly changeType?: AddressType | undefined
  /** Default: after the other outputs. */
  readonly changePosition?: number | undefined
  readonly replaceable?: boolean
  readonly lockTime?: number
  readonly version?: number
  /** The weights of signed inputs, where the caller knows them. */
  readonly inputWeights?: ReadonlyMap<Outpoint, number>
  /** The keys and scripts of preselected inputs that are not the wallet's own. */
  readonly solvingData?: (scriptPubKey: Uint8Array) => SigningData
  /** Satoshis. */
  readonly maxFee?: number
  readonly maxWeight?: number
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

/** The weight of an input with no scriptSig and one empty witness item. */
const placeholderWeight = 166
/** The longest scriptPubKey of a change address, which is taproot's. */
const maxChangeBytes = 34

interface Selection {
  readonly inputs: readonly TransactionInput[]
  /** Their total, in satoshis. */
  readonly value: number
}

export function inputOf(
  previousId: string,
  previousIndex: number,
  sequence: number = sequences.replaceable,
): TransactionInput {
  return { previousId, previousIndex, sequence, ...emptySatisfaction }
}

/**
 * Coin selection: adds inputs to a payment, and a change output. It takes the oldest coins first, or the
 * largest if the oldest would exceed a limit.
 * @throws RpcError
 */
export function fund(wallet: FundingSource, request: PaymentRequest): Funded {
  const { outputs, feePayers = [], changePosition = outputs.length } = request
  const { version = 2, lockTime = wallet.node.tip.height } = request
  if (outputs.length === 0)
    throw new RpcError('invalidParameter', 'TX must have at least one output')
  if (outputs.some((output) => isDust(wallet, output)))
    throw cannotFund('Transaction amount too small')
  if (changePosition < 0 || changePosition > outputs.length)
    throw new RpcError('invalidParameter', 'changePosition out of bounds')

  const { inputs, value } = chooseInputs(wallet, request)
  if (inputs.length === 0) {
    throw cannotFund(
      'Transaction requires one destination of non-zero value, a non-zero feerate, or a pre-selected input',
    )
  }
  const surplus = value - sumOf(outputs)
  const change = changeOf(wallet, request, inputs, surplus)
  const ownFee = surplus - (change?.value ?? 0)
  const fee = feePayers.length === 0 ? ownFee : feeOf(wallet, request, inputs, change)
  checkWeight(wallet, request, inputs, change)
  if (fee > (request.maxFee ?? Infinity))
    throw cannotFund('Fee exceeds maximum configured by user (e.g. -maxtxfee, maxfeerate)')
  const paid = withFeeTaken(wallet, outputs, feePayers, fee - ownFee)
  const all = change === undefined ? paid : paid.toSpliced(changePosition, 0, change)
  return {
    transaction: new Transaction({ version, inputs, outputs: all, lockTime }),
    fee,
    changePosition: change === undefined ? -1 : changePosition,
  }
}

/** The most that the outputs of a payment can get in total, within its limits of weight and fee. */
export function maxPayable(wallet: FundingSource, request: PaymentRequest): number {
  const coins = freeCoins(wallet).sort((one, other) => other.coin.value - one.coin.value)
  const inputs = coins.map(({ id, index }) => inputOf(id, index))
  let [fitting, tooMany] = [0, inputs.length + 1]
  while (fitting + 1 < tooMany) {
    const count = (fitting + tooMany) >> 1
    if (isWithinLimits(wallet, request, inputs.slice(0, count))) fitting = count
    else tooMany = count
  }
  const value = sumOf(coins.slice(0, fitting).map(({ coin }) => coin))
  return value - feeOf(wallet, request, inputs.slice(0, fitting))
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

/**
 * Version 3 and the other versions do not spend each other's unconfirmed outputs, and an unconfirmed
 * transaction of version 3 has at most one relative (BIP431).
 */
export function fitsVersion({ node }: FundingSource, { id }: WalletCoin, version = 2): boolean {
  const { mempool } = node.machine
  const parent = mempool.pool.get(id)
  if (parent === undefined) return true
  if (version !== 3) return !isTruc(parent)
  const relatives = [...parentsOf(mempool, parent), ...childrenOf(mempool, parent)]
  return isTruc(parent) && relatives.length === 0
}

/** @throws RpcError, which names the part of the payment that makes it too heavy */
function checkWeight(
  wallet: FundingSource,
  request: PaymentRequest,
  inputs: readonly TransactionInput[],
  change: TransactionOutput | undefined,
): void {
  const { inputs: preselected = [] } = request
  const maxWeight = maxWeightOf(wallet, request, inputs)
  if (weightOf(wallet, request, inputs, change) <= maxWeight) return
  if (weightOf(wallet, request, []) >= maxWeight)
    throw cannotFund('Maximum transaction weight is less than transaction weight without inputs')
  if (weightOf(wallet, request, [], change) > maxWeight)
    throw cannotFund('Maximum transaction weight is too low, can not accommodate change output')
  if (inputs.length === preselected.length) throw cannotFund('Transaction too large')
  const reason =
    preselected.length === 0
      ? 'The inputs size exceeds the maximum weight'
      : 'The combination of the pre-selected inputs and the wallet automatic inputs selection exceeds the transaction maximum weight'
  throw cannotFund(
    `${reason}. Please try sending a smaller amount or manually consolidating your wallet's UTXOs`,
  )
}

function chooseInputs(wallet: FundingSource, request: PaymentRequest): Selection {
  const named = new Set(
    request.inputs?.map((input) => outpointOf(input.previousId, input.previousIndex)),
  )
  const coins =
    request.addsInputs === false
      ? []
      : freeCoins(wallet, request.mayAdd).filter(
          (coin) => !named.has(coin.outpoint) && fitsVersion(wallet, coin, request.version),
        )
  let overLimit: Selection | undefined
  for (const allowed of allowedTogether(wallet, request, coins)) {
    const byValue = allowed.toSorted((one, other) => other.coin.value - one.coin.value)
    for (const order of [allowed, byValue]) {
      const selection = takeInOrder(wallet, request, order)
      if (selection && isWithinLimits(wallet, request, selection.inputs)) return selection
      overLimit = selection ?? overLimit
    }
  }
  // `fund` reports which limit it exceeds.
  if (overLimit !== undefined) return overLimit
  throw cannotFund(
    request.addsInputs === false
      ? 'The preselected coins total amount does not cover the transaction target. Please allow other inputs to be automatically selected or include more coins manually'
      : insufficientFunds,
  )
}

/** The sets of coins to select from. A version 3 transaction has at most one unconfirmed parent (BIP431). */
function* allowedTogether(
  wallet: FundingSource,
  { version, inputs = [] }: PaymentRequest,
  coins: WalletCoin[],
): Generator<WalletCoin[]> {
  if (version !== 3) return yield coins
  const ofParent = (parent?: string) =>
    coins.filter(({ id, height }) => height > 0 || id === parent)
  const chosen = inputs.find(({ previousId }) => wallet.node.machine.pool.has(previousId))
  yield ofParent(chosen?.previousId)
  if (chosen !== undefined) return
  for (const parent of new Set(coins.flatMap(({ id, height }) => (height > 0 ? [] : id))))
    yield ofParent(parent)
}

/**
 * Adds coins until they cover the payment, and skips those that are worth less than the fee to spend them.
 * @returns undefined if they do not suffice
 */
function takeInOrder(
  wallet: FundingSource,
  request: PaymentRequest,
  coins: readonly WalletCoin[],
): Selection | undefined {
  const inputs = [...(request.inputs ?? [])]
  const sequence = request.replaceable === false ? sequences.lockable : sequences.replaceable
  const wanted = () => sumOf(request.outputs) + ownFeeOf(wallet, request, inputs)
  const feeWithoutInputs = ownFeeOf(wallet, request, [])
  const remaining = coins.values()
  let value = sumOf(inputs.map((input) => spentBy(wallet, input)))
  // Further coins raise the fee, which may call for more of them.
  for (let goal = wanted(); value < goal; goal = wanted()) {
    while (value < goal) {
      const next = remaining.next().value
      if (next === undefined) return undefined
      const input = inputOf(next.id, next.index, sequence)
      if (next.coin.value <= ownFeeOf(wallet, request, [input]) - feeWithoutInputs) continue
      inputs.push(input)
      value += next.coin.value
    }
  }
  return { inputs, value }
}

/** Whether a selection stays within the limits of weight and fee, with room for any change output. */
function isWithinLimits(
  wallet: FundingSource,
  request: PaymentRequest,
  inputs: readonly TransactionInput[],
): boolean {
  const change = { value: 0, lockingScript: request.changeTo ?? new Uint8Array(maxChangeBytes) }
  return (
    weightOf(wallet, request, inputs, change) <= maxWeightOf(wallet, request, inputs) &&
    feeOf(wallet, request, inputs, change) <= (request.maxFee ?? Infinity)
  )
}

function maxWeightOf(
  { node }: FundingSource,
  { version, maxWeight = Infinity }: PaymentRequest,
  inputs: readonly TransactionInput[],
): number {
  const isTrucChild =
    version === 3 && inputs.some(({ previousId }) => node.machine.pool.has(previousId))
  return isTrucChild ? Math.min(maxWeight, 4 * maxChildVbytes) : maxWeight
}

/** @returns undefined if the change would be dust */
function changeOf(
  wallet: FundingSource,
  request: PaymentRequest,
  inputs: readonly TransactionInput[],
  surplus: number,
): TransactionOutput | undefined {
  if (surplus === ownFeeOf(wallet, request, inputs)) return undefined
  const scriptPubKey =
    request.changeTo ??
    wallet.keys.next(request.changeType ?? changeTypeOf(wallet.settings), true).scriptPubKey
  const value =
    surplus - ownFeeOf(wallet, request, inputs, { value: 0, lockingScript: scriptPubKey })
  return isDust(wallet, { value, lockingScript: scriptPubKey })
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
  const size = Math.ceil(weightOf(wallet, request, inputs, change) / 4)
  const rate = request.feeRate ?? defaultFeeRateOf(wallet)
  const lifted = request.paysForAncestors === false ? [] : inputs
  return feeFor(size, rate) + ancestorFeeOf(wallet.node.machine.mempool, lifted, rate)
}

/** The most that the payment weighs when it is signed. */
function weightOf(
  wallet: FundingSource,
  request: PaymentRequest,
  inputs: readonly TransactionInput[],
  change?: TransactionOutput,
): number {
  let declared = 0
  const asIfSigned = inputs.map((input) => {
    const weight = request.inputWeights?.get(outpointOf(input.previousId, input.previousIndex))
    if (weight === undefined) return withMaxSatisfaction(wallet, request, input)
    declared += weight - placeholderWeight
    return { ...input, ...emptySatisfaction, witness: [new Uint8Array(0)] }
  })
  const outputs = request.outputs.concat(change ?? [])
  return declared + transactionWeight({ version: 2, inputs: asIfSigned, outputs, lockTime: 0 })
}

/** @throws RpcError if too little is known about the coin's script */
export function withMaxSatisfaction(
  wallet: FundingSource,
  { solvingData }: Pick<PaymentRequest, 'solvingData'>,
  input: TransactionInput,
): TransactionInput {
  const { lockingScript } = spentBy(wallet, input)
  const own = wallet.keys.ofScript(lockingScript)
  const known = (own?.keys.length ? own : solvingData?.(lockingScript)) ?? { keys: [] }
  const conditions = conditionsOf(lockingScript, known)
  // Like Bitcoin Core, expect taproot's key path, unless this wallet will sign a leaf instead.
  const [internal, ...others] = known.keys
  const signsLeaf = !internal?.privateKey && others.some(({ privateKey }) => privateKey)
  const byScript =
    conditions === undefined || signsLeaf ? maxSatisfactionByScript(known) : undefined
  const satisfaction = byScript ?? (conditions && maxSatisfaction(conditions))
  if (satisfaction !== undefined) return { ...input, ...satisfaction }
  if (hasSatisfaction(input)) return input
  throw new RpcError('walletError', `Not solvable pre-selected input ${outpointText(input)}`)
}

/** @throws RpcError if the node does not know the coin */
export function spentBy(
  { node }: FundingSource,
  { previousId, previousIndex }: TransactionInput,
): TransactionOutput {
  const outpoint = outpointOf(previousId, previousIndex)
  const output = node.output(outpoint)
  if (output === undefined)
    throw new RpcError(
      'walletError',
      `Not found pre-selected input ${outpointText({ previousId, previousIndex })}`,
    )
  return output
}

function isDust({ node }: FundingSource, output: TransactionOutput): boolean {
  return isDustAt(node.machine.mempool.policy.dustRelayFeeRate, output)
}

/** An outpoint as Bitcoin Core's messages have it. */
function outpointText(input: Pick<TransactionInput, 'previousId' | 'previousIndex'>): string {
  return `COutPoint(${input.previousId.slice(0, 10)}, ${input.previousIndex})`
}

/** The first payer also pays what cannot be divided. */
function withFeeTaken(
  wallet: FundingSource,
  outputs: readonly TransactionOutput[],
  payers: readonly number[],
  fee: number,
): TransactionOutput[] {
  const paid = outputs.map((output, index) => {
    if (!payers.includes(index)) return output
    const share = Math.trunc(fee / payers.length) + (index === payers[0] ? fee % payers.length : 0)
    return { ...output, value: output.value - share }
  })
  if (!paid.some((output) => output.value < 0 || isDust(wallet, output))) return paid
  throw cannotFund('The transaction amount is too small to pay the fee')
}

/** Bitcoin Core's message. Its code does not tell it from the other failures to fund a payment. */
export const insufficientFunds = 'Insufficient funds'

/** `sendtoaddress` in Bitcoin Core gives this code for every failure of coin selection. */
function cannotFund(message: string): RpcError {
  return new RpcError('insufficientFunds', message)
}
