import { sha256 } from '@quorate/primitives/sha256'
import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { Block } from './block.ts'
import { type BlockHeader, encodeHeader, headerBytes, readHeader, writeHeader } from './header.ts'
import { hashOf, type Identifier } from './identifier.ts'
import { merkleRoot } from './merkle.ts'
import { type SipKey, sipHash24 } from './siphash.ts'
import {
  readTransaction,
  type Transaction,
  transactionSize,
  writeTransaction,
} from './transaction.ts'
import { uint32At, WireReader } from './wire-reader.ts'
import { countSize, WireWriter } from './wire-writer.ts'

/**
 * Compact blocks (BIP152, version 2) list transactions by short ids, because the receiver already has
 * most of them. Short ids are keyed by the block and a nonce, so that nobody can prepare transactions
 * that collide for every peer.
 */

const nonceBytes = 8
const shortIdBytes = 6
/** A block's transactions are numbered in 16 bits here. */
const maxTransactions = 0xffff

/** A transaction that a compact block carries in full. */
interface PrefilledTransaction {
  /** The index in the block. */
  readonly index: number
  readonly transaction: Transaction
}

/** A block as its header and the short ids of its transactions (BIP152). */
export interface CompactBlock {
  readonly header: BlockHeader
  /** Eight random bytes, different for every receiver. */
  readonly nonce: Uint8Array
  /** The 48-bit short ids of all transactions that are not prefilled, in order. */
  readonly shortIds: readonly number[]
  /** Transactions sent in full, in order: at least the coinbase, which no one else can have. */
  readonly prefilled: readonly PrefilledTransaction[]
}

/** The result of reconstructing a compact block. */
export type Reconstruction =
  | { readonly kind: 'complete'; readonly block: Block }
  /** Request the transactions at these indexes, then `fill` them in. */
  | {
      readonly kind: 'missing'
      readonly header: BlockHeader
      readonly transactions: readonly (Transaction | undefined)[]
      readonly indexes: readonly number[]
    }
  /** Short ids collide, so request the full block. This implies nothing about the block or its sender. */
  | { readonly kind: 'collision' }

/** The compact form of a block, with its coinbase prefilled. */
export function compactBlockOf(block: Block, nonce: Uint8Array): CompactBlock {
  const [coinbase, ...others] = block.transactions
  if (coinbase === undefined) throw new RangeError(`block ${block.id} has no transactions`)
  const key = others.length > 0 ? shortIdKey(block.header, nonce) : undefined
  return {
    header: block.header,
    nonce,
    shortIds: key ? others.map((transaction) => shortIdOf(key, transaction.witnessId)) : [],
    prefilled: [{ index: 0, transaction: coinbase }],
  }
}

/** The SipHash key for short ids: the first 128 bits of the SHA-256 of the header and the nonce. */
export function shortIdKey(header: BlockHeader, nonce: Uint8Array): SipKey {
  if (nonce.length !== nonceBytes) {
    throw new RangeError(`a nonce of ${nonce.length} bytes, not ${nonceBytes}`)
  }
  const seed = new Uint8Array(headerBytes + nonceBytes)
  seed.set(encodeHeader(header))
  seed.set(nonce, headerBytes)
  const hash = sha256(seed)
  return [uint32At(hash, 0), uint32At(hash, 4), uint32At(hash, 8), uint32At(hash, 12)]
}

/** The lowest 48 bits of the SipHash of a wtxid. */
export function shortIdOf(key: SipKey, witnessId: Identifier): number {
  const { low, high } = sipHash24(key, hashOf(witnessId))
  return low + (high & 0xffff) * 0x1_0000_0000
}

/** Reconstructs a block from its compact form and the available transactions. */
export function reconstruct(
  compact: CompactBlock,
  available: Iterable<Transaction>,
): Reconstruction {
  const { header, shortIds, prefilled } = compact
  const transactions = new Array<Transaction | undefined>(shortIds.length + prefilled.length).fill(
    undefined,
  )
  for (const { index, transaction } of prefilled) transactions[index] = transaction
  const indexes = new Map<number, number>()
  let at = 0
  for (const shortId of shortIds) {
    while (transactions[at] !== undefined) at += 1
    indexes.set(shortId, at)
    at += 1
  }
  if (indexes.size < shortIds.length) return { kind: 'collision' }

  const key = shortIdKey(header, compact.nonce)
  for (const transaction of available) {
    const index = indexes.get(shortIdOf(key, transaction.witnessId))
    if (index !== undefined) transactions[index] = transaction
  }
  return finishReconstruction(header, transactions)
}

/** Fills in the transactions that were missing, in the order of `indexes`. */
export function fill(
  partial: Extract<Reconstruction, { kind: 'missing' }>,
  missing: readonly Transaction[],
): Reconstruction {
  const transactions = [...partial.transactions]
  for (const [i, index] of partial.indexes.entries()) transactions[index] = missing[i]
  return finishReconstruction(partial.header, transactions)
}

function finishReconstruction(
  header: BlockHeader,
  transactions: readonly (Transaction | undefined)[],
): Reconstruction {
  const present: Transaction[] = []
  const indexes: number[] = []
  for (const [index, transaction] of transactions.entries()) {
    if (transaction === undefined) indexes.push(index)
    else present.push(transaction)
  }
  if (indexes.length > 0) return { kind: 'missing', header, transactions, indexes }
  // A wrong transaction with the same short id changes the merkle root.
  const { root } = merkleRoot(present.map((transaction) => transaction.id))
  if (root !== header.merkleRoot) return { kind: 'collision' }
  return { kind: 'complete', block: new Block(header, present) }
}

/** Serializes a compact block as in a `cmpctblock` message. */
export function encodeCompactBlock(compact: CompactBlock): Uint8Array {
  const { header, nonce, shortIds, prefilled } = compact
  const skips = prefilled.map(({ index }, i) => index - (prefilled[i - 1]?.index ?? -1) - 1)
  let size = headerBytes + nonceBytes + countSize(shortIds.length) + countSize(prefilled.length)
  size += shortIds.length * shortIdBytes
  for (const [i, { transaction }] of prefilled.entries()) {
    size += countSize(skips[i] as number) + transactionSize(transaction)
  }
  const writer = new WireWriter(size)
  writeHeader(writer, header)
  writer.raw(nonce)
  writer.count(shortIds.length)
  for (const shortId of shortIds) {
    writer.int32((shortId % 0x1_0000_0000) | 0)
    writer.uint16(Math.floor(shortId / 0x1_0000_0000))
  }
  writer.count(prefilled.length)
  for (const [i, { transaction }] of prefilled.entries()) {
    writer.count(skips[i] as number)
    writeTransaction(writer, transaction)
  }
  return writer.finish()
}

/** @throws DecodeError unless these bytes are exactly one compact block */
export function decodeCompactBlock(bytes: Uint8Array): CompactBlock {
  const reader = new WireReader(bytes)
  const header = readHeader(reader)
  const nonce = reader.raw(nonceBytes)
  const shortIds: number[] = []
  const count = reader.count(shortIdBytes)
  for (let i = 0; i < count; i += 1)
    shortIds.push(reader.uint32() + reader.uint16() * 0x1_0000_0000)
  const prefilled: PrefilledTransaction[] = []
  const prefilledCount = reader.count(1)
  const total = count + prefilledCount
  if (total > maxTransactions) throw new DecodeError(`a compact block of ${total} transactions`)
  let index = -1
  for (let i = 0; i < prefilledCount; i += 1) {
    index += 1 + reader.compactSize()
    if (index >= total) {
      throw new DecodeError(`a prefilled transaction at place ${index} of ${total}`)
    }
    prefilled.push({ index, transaction: readTransaction(reader) })
  }
  reader.finish('compact block')
  return { header, nonce, shortIds, prefilled }
}
