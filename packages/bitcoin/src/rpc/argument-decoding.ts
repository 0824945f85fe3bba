import { secp256k1 } from '@noble/curves/secp256k1.js'
import {
  type Block,
  type BlockHeader,
  decodeBlock,
  decodeHeader,
  decodeTransaction,
  decodeUnsignedTransaction,
  headerBytes,
  type Outpoint,
  outpointOf,
  type Transaction,
  WireReader,
} from '@quorate/bitcoin-rules'
import { DecodeError, fromHex } from '@quorate/protocol-api'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import { hasValidOps } from '../keys/script-kind.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { RpcError } from '../rpc-error.ts'
import type { RpcArguments } from './rpc-arguments.ts'
import { checkType } from './signature.ts'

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

/** @throws RpcError */
export function headerFrom(hex: string): BlockHeader {
  // As in Bitcoin Core, the rest of a block may follow.
  const header = decoded(hex, (bytes) => decodeHeader(new WireReader(bytes).raw(headerBytes)))
  if (header === undefined) throw new RpcError('deserialization', 'Block header decode failed')
  return header
}

/**
 * From `hexstring` and `iswitness`: a transaction that may have no inputs yet. Such a transaction can look
 * like one with witnesses. Without `iswitness`, the reading whose scripts are well formed wins.
 */
export function draftOrTransactionFrom(
  args: RpcArguments,
  hex = args.text('hexstring'),
): Transaction {
  const readings = [
    args.flag('iswitness', true) ? decoded(hex, decodeTransaction) : undefined,
    args.flag('iswitness', false) ? undefined : decoded(hex, decodeUnsignedTransaction),
  ].filter((reading) => reading !== undefined)
  const transaction = readings.find(hasValidScripts) ?? readings[0]
  if (transaction === undefined) throw new RpcError('deserialization', 'TX decode failed')
  return transaction
}

function hasValidScripts({ inputs, outputs, isCoinbase }: Transaction): boolean {
  return (
    (isCoinbase || inputs.every(({ unlockingScript }) => hasValidOps(unlockingScript))) &&
    outputs.every(({ lockingScript }) => hasValidOps(lockingScript))
  )
}

export function bytesFrom(hex: string, name: string): Uint8Array {
  const bytes = decoded(hex, (all) => all)
  if (bytes !== undefined) return bytes
  throw new RpcError(
    'invalidParameter',
    `${name} must be hexadecimal string (not '${hex.slice(0, 80)}')`,
  )
}

/** @throws RpcError */
export function publicKeyFrom(hex: string): Uint8Array {
  const refusal = (demand: string) =>
    new RpcError('invalidAddressOrKey', `Pubkey "${hex.slice(0, 140)}" must ${demand}`)
  const key = decoded(hex, (all) => all)
  if (key === undefined || key.length === 0) throw refusal('be a hex string')
  if (key.length !== 33 && key.length !== 65)
    throw refusal('have a length of either 33 or 65 bytes')
  if (!secp256k1.utils.isValidPublicKey(key)) throw refusal('be cryptographically valid.')
  return key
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
 * @param complaint how the error begins, which differs between Bitcoin Core's methods
 * @throws RpcError
 */
export function scriptFrom(address: string, complaint = 'Invalid address'): Uint8Array {
  try {
    return scriptOfAddress(address, 'regtest')
  } catch (error) {
    if (!(error instanceof AddressError)) throw error
    throw new RpcError('invalidAddressOrKey', `${complaint}: ${error.message}`)
  }
}

/** The scriptPubKey of an address that is paid or searched for. */
export function recipientFrom(address: string): Uint8Array {
  return scriptFrom(address, `Invalid Bitcoin address: ${address.slice(0, 100)}`)
}

/**
 * Reads a block hash or txid argument.
 * @param label what the errors call it
 * @throws RpcError
 */
export function identifier(args: RpcArguments, name: string, label = name): string {
  return identifierFrom(args.value(name), label)
}

/** @throws RpcError unless the value is a block hash or txid */
export function identifierFrom(value: unknown, label: string): string {
  checkType(value, 'string')
  const text = value as string
  if (text.length !== 64) {
    throw new RpcError(
      'invalidParameter',
      `${label} must be of length 64 (not ${text.length}, for '${text.slice(0, 80)}')`,
    )
  }
  if (/^[0-9a-f]{64}$/i.test(text)) return text.toLowerCase()
  throw new RpcError('invalidParameter', `${label} must be hexadecimal string (not '${text}')`)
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
  return outpointOf(identifier(args, 'txid'), outputIndexFrom(args))
}

/** From `vout`. */
export function outputIndexFrom(args: RpcArguments): number {
  if (typeof args.value('vout') !== 'number')
    throw new RpcError('invalidParameter', 'Invalid parameter, missing vout key')
  const index = args.integer('vout')
  if (index < 0)
    throw new RpcError('invalidParameter', 'Invalid parameter, vout cannot be negative')
  if (index >= 2 ** 31) throw new RpcError('misc', 'JSON integer out of range')
  return index
}
