/** The options of the methods that fund a transaction. */

import { maxBlockWeight, type Outpoint, type Transaction } from '@quorate/bitcoin-rules'
import { equalBytes } from '@quorate/protocol-api'
import { descriptorsOf, scriptsOf } from '../descriptors/descriptor.ts'
import { inScriptHash, inWitnessScriptHash } from '../keys/output-scripts.ts'
import type { SigningData } from '../keys/spending-conditions.ts'
import { RpcError, rpcCodes } from '../rpc-error.ts'
import { type Funded, fund, type PaymentRequest, type WalletCoin } from '../wallet/funding.ts'
import type { Wallet } from '../wallet/wallet.ts'
import { bytesFrom, outpointFrom, publicKeyFrom, scriptFrom } from './argument-decoding.ts'
import { feeRateFrom } from './fee-arguments.ts'
import { addressTypeFrom, feePayersFrom } from './payment-arguments.ts'
import { RpcArguments } from './rpc-arguments.ts'
import type { MemberTypes } from './signature.ts'

/** The heaviest transaction that nodes relay, and the heaviest of version 3. */
const maxStandardWeight = maxBlockWeight / 10
const maxVersion3Weight = 40_000
const minTransactionWeight = 260
const minInputWeight = 165

/** The older spellings of options, by their newer ones. */
const olderNames = {
  change_address: 'changeAddress',
  change_position: 'changePosition',
  fee_rate: 'feeRate',
  lock_unspents: 'lockUnspents',
  subtract_fee_from_outputs: 'subtractFeeFromOutputs',
} as const

/** The options that every method for funding a transaction takes. */
export const fundingOptions: MemberTypes = {
  add_inputs: 'bool',
  change_address: 'string',
  change_position: 'number',
  change_type: 'string',
  conf_target: 'number',
  estimate_mode: 'string',
  fee_rate: 'amount',
  include_unsafe: 'bool',
  // Without effect, as in Bitcoin Core: a wallet is watch-only as a whole, or not at all.
  include_watching: 'bool',
  includeWatching: 'bool',
  input_weights: 'array',
  lock_unspents: 'bool',
  max_tx_weight: 'number',
  maxconf: 'number',
  minconf: 'number',
  replaceable: 'bool',
  solving_data: 'object',
  subtract_fee_from_outputs: 'array',
  changeAddress: 'string',
  changePosition: 'number',
  feeRate: 'amount',
  lockUnspents: 'bool',
  subtractFeeFromOutputs: 'array',
}

/** `send` takes only the newer spellings. */
export function refuseOlderNames(options: RpcArguments): void {
  for (const [name, older] of Object.entries(olderNames)) {
    const unit = name === 'fee_rate' ? ' (sat/vB)' : ''
    if (options.has(older))
      throw new RpcError('invalidParameter', `Use ${name}${unit} instead of ${older}`)
  }
}

/**
 * Funds a transaction.
 * @param addsInputs what holds unless the options say otherwise
 */
export function fundWithOptions(
  wallet: Wallet,
  draft: Transaction,
  options: RpcArguments,
  addsInputs: boolean,
): Funded {
  const either = (name: keyof typeof olderNames) => (options.has(name) ? name : olderNames[name])
  const address = either('change_address')
  if (options.has(address) && options.has('change_type'))
    throw new RpcError(
      'invalidParameter',
      'Cannot specify both change address and address type options',
    )
  const hasDepth = depthFilterFrom(options)
  const request: PaymentRequest = {
    ...draft,
    ...limitsFrom(wallet, options, draft.version),
    feePayers: feePayersFrom(options.list(either('subtract_fee_from_outputs'), []), draft.outputs),
    feeRate: feeRateFrom(options),
    changeTo: options.has(address)
      ? scriptFrom(options.text(address), 'Change address must be a valid bitcoin address')
      : undefined,
    changeType: addressTypeFrom(options, 'change_type'),
    changePosition: options.integer(either('change_position'), draft.outputs.length),
    replaceable: options.flag('replaceable', wallet.settings.replaceable),
    inputWeights: inputWeightsFrom(options),
    solvingData: solvingDataFrom(options),
    addsInputs: options.flag('add_inputs', addsInputs),
    mayAdd: (coin) => (!coin.untrusted || options.flag('include_unsafe', false)) && hasDepth(coin),
  }
  const funded = asWalletError(() => fund(wallet, request))
  if (options.flag(either('lock_unspents'), false))
    for (const outpoint of funded.transaction.spends) wallet.locked.add(outpoint)
  return funded
}

/** Most methods give a failure of coin selection another code than `sendtoaddress` does. */
export function asWalletError<Result>(selectCoins: () => Result): Result {
  try {
    return selectCoins()
  } catch (error) {
    const lacksFunds = error instanceof RpcError && error.code === rpcCodes.insufficientFunds
    throw lacksFunds ? new RpcError('walletError', error.message) : error
  }
}

/** The highest fee, and the highest weight by `max_tx_weight`. */
export function limitsFrom({ settings }: Wallet, options: RpcArguments, version = 2) {
  const weight = options.integer('max_tx_weight', maxStandardWeight)
  if (weight < minTransactionWeight || weight > maxStandardWeight) {
    throw new RpcError(
      'walletError',
      `Maximum transaction weight must be between ${minTransactionWeight} and ${maxStandardWeight}`,
    )
  }
  const maxWeight = version === 3 ? Math.min(weight, maxVersion3Weight) : weight
  return { maxFee: settings.maxFee, maxWeight }
}

/** From `minconf` and `maxconf`. */
export function depthFilterFrom(options: RpcArguments): (coin: WalletCoin) => boolean {
  const min = options.integer('minconf', 0)
  const max = options.integer('maxconf', Number.MAX_SAFE_INTEGER)
  if (min < 0) throw new RpcError('invalidParameter', 'Negative minconf')
  if (max < min)
    throw new RpcError('invalidParameter', `maxconf can't be lower than minconf: ${max} < ${min}`)
  return ({ confirmations }) => confirmations >= min && confirmations <= max
}

/** From the `weight` of the `inputs`, or from `input_weights` where they come as a `hexstring`. */
function inputWeightsFrom(options: RpcArguments): Map<Outpoint, number> {
  if (options.has('input_weights') && !options.has('hexstring'))
    throw new RpcError(
      'invalidParameter',
      'Input weights should be specified in inputs rather than in options.',
    )
  const listed = (name: string) => options.list(name, []).map(RpcArguments.of)
  const inputs = [
    ...listed('input_weights'),
    ...listed('inputs').filter((one) => one.has('weight')),
  ]
  return new Map(
    inputs.map((input) => {
      const [outpoint, weight] = [outpointFrom(input), input.integer('weight')]
      if (weight < minInputWeight)
        throw new RpcError(
          'invalidParameter',
          `Invalid parameter, weight cannot be less than ${minInputWeight}`,
        )
      if (weight > maxStandardWeight) {
        throw new RpcError(
          'invalidParameter',
          `Invalid parameter, weight cannot be greater than the maximum standard tx weight of ${maxStandardWeight}`,
        )
      }
      return [outpoint, weight]
    }),
  )
}

/** From the `pubkeys`, `scripts` and `descriptors` of `solving_data`. */
function solvingDataFrom(options: RpcArguments): (scriptPubKey: Uint8Array) => SigningData {
  const types = { pubkeys: 'array', scripts: 'array', descriptors: 'array' } as const
  const data = RpcArguments.ofExactly(options.object('solving_data', {}), types)
  const described = data
    .texts('descriptors', [])
    .flatMap(descriptorsOf)
    .flatMap((descriptor) => scriptsOf(descriptor, [0, 0]))
  const keys = data.texts('pubkeys', []).map((hex) => ({ publicKey: publicKeyFrom(hex) }))
  const scripts = data.texts('scripts', []).map((hex) => bytesFrom(hex, 'script'))
  const inner = (wrap: typeof inScriptHash, outer: Uint8Array) =>
    scripts.find((script) => equalBytes(wrap(script), outer))
  return (scriptPubKey) => {
    const redeemScript = inner(inScriptHash, scriptPubKey)
    const witnessScript = inner(inWitnessScriptHash, redeemScript ?? scriptPubKey)
    const known = described.find((script) => equalBytes(script.scriptPubKey, scriptPubKey))
    return known ?? { keys, redeemScript, witnessScript }
  }
}
