import {
  type Block,
  decodeBlock,
  decodeTransaction,
  decodeUnsignedTransaction,
  type Outpoint,
  outpointOf,
  type Transaction,
} from '@quorate/core/bitcoin-rules'
import { DecodeError, fromHex } from '@quorate/core/model'
import type { BlockEntry } from '@quorate/core/protocols/nakamoto'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { RpcError } from '../rpc-error.ts'
import type { RpcArguments } from './rpc-arguments.ts'

/** @throws RpcError */
export function transactionFrom(hex: string): Transaction {
  const transaction = decoded(hex, decodeTransaction)
  if (transaction !== undefined) return transaction
  throw new RpcError(
    'deserialization',
    'TX decode failed. Make sure the tx has at least one input.',
  )
}

/** @throws RpcError */
export function blockFrom(hex: string): Block {
  const block = decoded(hex, decodeBlock)
  if (block === undefined) throw new RpcError('deserialization', 'Block decode failed')
  return block
}

/** A transaction that may have no inputs yet. */
export function draftOrTransactionFrom(hex: string): Transaction {
  const transaction = decoded(hex, decodeTransaction) ?? decoded(hex, decodeUnsignedTransaction)
  if (transaction === undefined) throw new RpcError('deserialization', 'TX decode failed')
  return transaction
}

export function bytesFrom(hex: string, name: string): Uint8Array {
  const bytes = decoded(hex, (all) => all)
  if (bytes !== undefined) return bytes
  throw new RpcError(
    'invalidParameter',
    `${name} must be hexadecimal string (not '${hex.slice(0, 80)}')`,
  )
}

function decoded<T>(hex: string, decode: (bytes: Uint8Array) => T): T | undefined {
  if (hex.length % 2 !== 0 || !/^[0-9a-f]*$/i.test(hex)) return undefined
  try {
    return decode(fromHex(hex.toLowerCase()))
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/**
 * The scriptPubKey of an address.
 * @throws RpcError
 */
export function scriptFrom(address: string): Uint8Array {
  try {
    return scriptOfAddress(address, 'regtest')
  } catch (error) {
    if (!(error instanceof AddressError)) throw error
    throw new RpcError('invalidAddressOrKey', `Invalid address: ${error.message}`)
  }
}

/**
 * Reads a block hash or txid argument.
 * @throws RpcError
 */
export function identifier(args: RpcArguments, name: string): string {
  const text = args.text(name)
  if (text.length !== 64) {
    throw new RpcError(
      'invalidParameter',
      `${name} must be of length 64 (not ${text.length}, for '${text.slice(0, 80)}')`,
    )
  }
  if (/^[0-9a-f]{64}$/i.test(text)) return text.toLowerCase()
  throw new RpcError('invalidParameter', `${name} must be hexadecimal string (not '${text}')`)
}

export function blockFromArgument(
  node: RegtestNode,
  args: RpcArguments,
  name = 'blockhash',
): BlockEntry {
  const entry = node.machine.entryOf(identifier(args, name))
  if (entry === undefined) throw new RpcError('invalidAddressOrKey', 'Block not found')
  return entry
}

export function bodyOf(node: RegtestNode, entry: BlockEntry): Block {
  const block = node.machine.bodyOf(entry)
  if (block === undefined) throw new RpcError('misc', 'Block not available (not fully downloaded)')
  return block
}

/** From `txid` and `vout`. */
export function outpointFrom(args: RpcArguments): Outpoint {
  return outpointOf(identifier(args, 'txid'), args.integer('vout'))
}
