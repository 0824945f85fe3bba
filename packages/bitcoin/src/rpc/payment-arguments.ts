/** Parses the arguments of methods that create, fund or sign transactions. */

import {
  finalSequence,
  Transaction,
  type TransactionInput,
  type TransactionOutput,
} from '@quorate/bitcoin-rules'
import { hashType, op, pushOf } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import { addressOf } from '../keys/address.ts'
import { type AddressType, addressTypes } from '../keys/output-scripts.ts'
import { RpcError } from '../rpc-error.ts'
import { inputOf, sequences } from '../wallet/funding.ts'
import { satoshisOf } from './amount.ts'
import { bytesFrom, identifier, outputIndexFrom, recipientFrom } from './argument-decoding.ts'
import { repeatedKeyError } from './repeated-keys.ts'
import { RpcArguments } from './rpc-arguments.ts'
import { sighashNames } from './script-text.ts'
import { checkType, typeName } from './signature.ts'
import { signalsReplacement } from './wallet-history.ts'

const maxVersion = 3

/** The parameters that `draftFrom` reads. */
export const draftParameters = [
  'inputs: array',
  'outputs: any',
  'locktime?: number',
  'replaceable?: bool',
  'version?: number',
] as const

/**
 * From `inputs`, `locktime`, `replaceable`, `version`, and `outputs` unless they are given.
 * @param replaceable the default of that argument
 */
export function draftFrom(
  args: RpcArguments,
  replaceable = true,
  outputs = args.value('outputs'),
): Transaction {
  const lockTime = uint32(args, 'locktime', 0, 'locktime out of range')
  const version = args.integer('version', 2)
  if (version < 1 || version > maxVersion) throw invalid(`version out of range(1~${maxVersion})`)
  const inputs = inputsFrom(args, defaultSequenceFrom(args, replaceable))
  const draft = new Transaction({ version, inputs, outputs: outputsFrom(outputs), lockTime })
  if (args.flag('replaceable', false) && inputs.length > 0 && !signalsReplacement(draft)) {
    throw new RpcError(
      'invalidParameter',
      'Invalid parameter combination: Sequence number(s) contradict replaceable option',
    )
  }
  return draft
}

/** The sequence number of inputs that name none, by `replaceable` and `locktime`. */
export function defaultSequenceFrom(args: RpcArguments, replaceable: boolean): number {
  if (args.flag('replaceable', replaceable)) return sequences.replaceable
  return args.integer('locktime', 0) > 0 ? sequences.lockable : finalSequence
}

function inputsFrom(args: RpcArguments, defaultSequence: number): TransactionInput[] {
  return args
    .list('inputs', [])
    .map(RpcArguments.of)
    .map((input) =>
      inputOf(
        identifier(input, 'txid'),
        outputIndexFrom(input),
        uint32(input, 'sequence', defaultSequence, 'sequence number is out of range'),
      ),
    )
}

/** From amounts by address, or a list of single such pairs. The key `data` makes an OP_RETURN. */
export function outputsFrom(amounts: unknown): TransactionOutput[] {
  const seen = new Set<string>()
  return pairsFrom(amounts).map(([key, amount]) => {
    const output =
      key === 'data'
        ? {
            value: 0,
            lockingScript: Uint8Array.from([
              op.RETURN,
              ...pushOf(bytesFrom(String(amount), 'Data')),
            ]),
          }
        : { value: satoshisOf(amount), lockingScript: recipientFrom(key) }
    // A bech32 address is the same in upper and lower case.
    const destination = key === 'data' ? key : toHex(output.lockingScript)
    if (seen.has(destination)) throw repeatedKeyError(key)
    seen.add(destination)
    return output
  })
}

function pairsFrom(amounts: unknown): [string, unknown][] {
  if (amounts === undefined) throw invalid('output argument must be non-null')
  if (typeof amounts !== 'object') checkType(amounts, 'array')
  if (!Array.isArray(amounts)) return RpcArguments.of(amounts).entries
  return amounts.flatMap((pair: unknown) => {
    if (typeof pair !== 'object' || pair === null || Array.isArray(pair))
      throw invalid('key-value pair not an object as expected')
    if (Object.keys(pair).length !== 1) throw invalid('key-value pair must contain exactly one key')
    return Object.entries(pair)
  })
}

/** The indexes of the outputs that pay the fee. Each is given by its index or its address. */
export function feePayersFrom(
  payers: readonly unknown[],
  outputs: readonly TransactionOutput[],
): number[] {
  const refusal = (reason: string) =>
    new RpcError('invalidParameter', `Invalid parameter 'subtract fee from output', ${reason}`)
  const indexes = new Set<number>()
  for (const payer of payers) {
    if (typeof payer !== 'string' && !Number.isInteger(payer))
      throw refusal(`invalid value type: ${typeName(payer)}`)
    const index =
      typeof payer === 'string'
        ? outputs.findIndex(({ lockingScript }) => addressOf(lockingScript, 'regtest') === payer)
        : (payer as number)
    if (index < 0 && typeof payer === 'string')
      throw refusal(`destination ${payer} not found in tx outputs`)
    if (indexes.has(index)) throw refusal(`duplicated position: ${index}`)
    if (index < 0) throw refusal(`negative position: ${index}`)
    if (index >= outputs.length) throw refusal(`position too large: ${index}`)
    indexes.add(index)
  }
  return [...indexes].sort((one, other) => one - other)
}

export function addressTypeFrom(args: RpcArguments, name: string): AddressType | undefined {
  if (!args.has(name)) return undefined
  const type = addressTypes.find((known) => known === args.text(name))
  if (type !== undefined) return type
  throw new RpcError(
    'invalidAddressOrKey',
    `Unknown ${name.replace('_', ' ')} '${args.text(name)}'`,
  )
}

export function hashTypeFrom(args: RpcArguments): number {
  const wanted = args.text('sighashtype', 'DEFAULT')
  if (wanted === 'DEFAULT') return hashType.default
  const [type] = Object.entries(sighashNames).find(([, name]) => name === wanted) ?? []
  if (type !== undefined) return Number(type)
  throw new RpcError('invalidParameter', `'${wanted}' is not a valid sighash parameter.`)
}

function uint32(args: RpcArguments, name: string, otherwise: number, complaint: string): number {
  const value = args.integer(name, otherwise)
  if (value >= 0 && value < 2 ** 32) return value
  throw invalid(complaint)
}

function invalid(complaint: string): RpcError {
  return new RpcError('invalidParameter', `Invalid parameter, ${complaint}`)
}
