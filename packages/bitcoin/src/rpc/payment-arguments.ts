/** Parses the arguments of methods that create, fund or sign transactions. */

import {
  finalSequence,
  Transaction,
  type TransactionInput,
  type TransactionOutput,
} from '@quorate/core/bitcoin-rules'
import { hashType, op, pushOf } from '@quorate/core/bitcoin-rules/script'
import { type AddressType, addressTypes } from '../keys/output-scripts.ts'
import { RpcError, rpcCodes } from '../rpc-error.ts'
import { type Funded, fund, inputOf, sequences } from '../wallet/funding.ts'
import type { Wallet } from '../wallet/wallet.ts'
import { satoshisOf } from './amount.ts'
import { bytesFrom, identifier, scriptFrom } from './argument-decoding.ts'
import { RpcArguments } from './rpc-arguments.ts'
import { sighashNames } from './script-text.ts'

/** From `inputs`, `outputs`, `locktime`, `replaceable` and `version`. */
export function draftFrom(args: RpcArguments): Transaction {
  return new Transaction({
    version: uint32(args, 'version', 2),
    inputs: inputsFrom(args),
    outputs: outputsFrom(args.required('outputs')),
    lockTime: uint32(args, 'locktime', 0),
  })
}

export function inputsFrom(args: RpcArguments): TransactionInput[] {
  const fixed = args.integer('locktime', 0) > 0 ? sequences.lockable : finalSequence
  const defaultSequence = args.flag('replaceable', true) ? sequences.replaceable : fixed
  return args
    .list('inputs', [])
    .map(RpcArguments.of)
    .map((input) =>
      inputOf(
        identifier(input, 'txid'),
        uint32(input, 'vout'),
        uint32(input, 'sequence', defaultSequence),
      ),
    )
}

/** From amounts by address, or a list of such. The key `data` makes an OP_RETURN. */
export function outputsFrom(amounts: unknown): TransactionOutput[] {
  const seen = new Set<string>()
  return [amounts]
    .flat()
    .flatMap((some) => RpcArguments.of(some).entries)
    .map(([address, amount]) => {
      if (seen.has(address))
        throw new RpcError('invalidParameter', `Invalid parameter, duplicated address: ${address}`)
      seen.add(address)
      if (address !== 'data')
        return { value: satoshisOf(amount), lockingScript: scriptFrom(address) }
      return {
        value: 0,
        lockingScript: Uint8Array.from([op.RETURN, ...pushOf(bytesFrom(String(amount), 'Data'))]),
      }
    })
}

/** Satoshis per 1,000 virtual bytes, from `fee_rate` in sat/vB or `feeRate` in BTC/kvB. */
export function feeRateFrom(args: RpcArguments): number | undefined {
  // An amount is read with eight decimals, and this one has three.
  if (args.has('fee_rate')) return Math.ceil(satoshisOf(args.value('fee_rate')) / 100_000)
  return args.has('feeRate') ? satoshisOf(args.value('feeRate')) : undefined
}

export function addressTypeFrom(args: RpcArguments, name: string): AddressType | undefined {
  if (!args.has(name)) return undefined
  const type = addressTypes.find((known) => known === args.text(name))
  if (type !== undefined) return type
  throw new RpcError('invalidAddressOrKey', `Unknown address type '${args.text(name)}'`)
}

export function hashTypeFrom(args: RpcArguments): number {
  const wanted = args.text('sighashtype', 'DEFAULT')
  if (wanted === 'DEFAULT') return hashType.default
  const [type] = Object.entries(sighashNames).find(([, name]) => name === wanted) ?? []
  if (type !== undefined) return Number(type)
  throw new RpcError('invalidParameter', `'${wanted}' is not a valid sighash parameter.`)
}

/**
 * Funds a transaction by the options of `fundrawtransaction`, most of which have two spellings.
 * @param addsInputs what holds unless the options say otherwise
 */
export function fundWithOptions(
  wallet: Wallet,
  draft: Transaction,
  options: RpcArguments,
  addsInputs: boolean,
): Funded {
  const either = (name: string, older: string) => (options.has(name) ? name : older)
  const address = either('change_address', 'changeAddress')
  const payers = options.list(either('subtract_fee_from_outputs', 'subtractFeeFromOutputs'), [])
  const feePayers = [...draft.outputs.keys()].filter((index) => payers.includes(index))
  if (feePayers.length < payers.length)
    throw new RpcError(
      'invalidParameter',
      'Invalid parameter, duplicated position or position out of range',
    )
  const locks = options.flag(either('lock_unspents', 'lockUnspents'), false)
  try {
    const funded = fund(wallet, {
      ...draft,
      feePayers,
      feeRate: feeRateFrom(options),
      changeTo: options.has(address) ? scriptFrom(options.text(address)) : undefined,
      changeType: addressTypeFrom(options, 'change_type'),
      changePosition: options.integer(
        either('change_position', 'changePosition'),
        draft.outputs.length,
      ),
      replaceable: options.flag('replaceable', true),
      mayAdd: ({ untrusted, confirmations }) =>
        options.flag('add_inputs', addsInputs) &&
        (!untrusted || options.flag('include_unsafe', false)) &&
        confirmations >= options.integer('minconf', 0) &&
        confirmations <= options.integer('maxconf', confirmations),
    })
    if (locks) for (const outpoint of funded.transaction.spends) wallet.locked.add(outpoint)
    return funded
  } catch (error) {
    // Bitcoin Core gives another code here than in `sendtoaddress`.
    const lacksFunds = error instanceof RpcError && error.code === rpcCodes.insufficientFunds
    throw lacksFunds ? new RpcError('walletError', error.message) : error
  }
}

function uint32(args: RpcArguments, name: string, otherwise?: number): number {
  const value = args.integer(name, otherwise)
  if (value >= 0 && value < 2 ** 32) return value
  throw new RpcError('invalidParameter', `Invalid parameter, ${name} out of range`)
}
