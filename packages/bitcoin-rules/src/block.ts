import { type BlockHeader, headerBytes, readHeader, writeHeader } from './header.ts'
import { type Identifier, nullIdentifier } from './identifier.ts'
import { ImmutableValue } from './immutable-value.ts'
import { type MerkleRoot, merkleRoot } from './merkle.ts'
import {
  minTransactionBytes,
  readTransaction,
  strippedSize,
  type Transaction,
  transactionSize,
  writeTransaction,
} from './transaction.ts'
import { WireReader } from './wire-reader.ts'
import { countSize, WireWriter } from './wire-writer.ts'

/** The maximum weight of a block, which also bounds its size (BIP141). */
export const maxBlockWeight = 4_000_000

/** A block. It is immutable, so derived values are computed at most once. */
export class Block extends ImmutableValue {
  readonly header: BlockHeader
  readonly transactions: readonly Transaction[]
  #merkle: MerkleRoot | undefined
  #witnessRoot: Identifier | undefined
  #size: number | undefined
  #strippedSize: number | undefined
  #signatureOperations: number | undefined

  constructor(header: BlockHeader, transactions: readonly Transaction[]) {
    super()
    this.header = header
    this.transactions = transactions
  }

  /** The block hash. */
  get id(): Identifier {
    return this.header.id
  }

  /** The merkle root of the txids, which should match the header's. */
  get merkle(): MerkleRoot {
    this.#merkle ??= merkleRoot(this.transactions.map((transaction) => transaction.id))
    return this.#merkle
  }

  /** The merkle root of the wtxids, with zero for the coinbase (BIP141). */
  get witnessRoot(): Identifier {
    this.#witnessRoot ??= witnessRootOf(this.transactions)
    return this.#witnessRoot
  }

  get hasWitness(): boolean {
    return this.transactions.some((transaction) => transaction.hasWitness)
  }

  /** Bytes on the wire. */
  get size(): number {
    this.#size ??= this.#sizeBy(transactionSize)
    return this.#size
  }

  /** Bytes without the witnesses. */
  get strippedSize(): number {
    this.#strippedSize ??= this.#sizeBy(strippedSize)
    return this.#strippedSize
  }

  get weight(): number {
    return 3 * this.strippedSize + this.size
  }

  /** The legacy sigop count of all transactions. */
  get signatureOperations(): number {
    if (this.#signatureOperations === undefined) {
      let count = 0
      for (const transaction of this.transactions) count += transaction.signatureOperations
      this.#signatureOperations = count
    }
    return this.#signatureOperations
  }

  #sizeBy(sizeOf: (transaction: Transaction) => number): number {
    let size = headerBytes + countSize(this.transactions.length)
    for (const transaction of this.transactions) size += sizeOf(transaction)
    return size
  }
}

/** The merkle root of a block's wtxids, with zero for the coinbase. */
export function witnessRootOf(transactions: readonly Transaction[]): Identifier {
  return merkleRoot(transactions.map((one, i) => (i === 0 ? nullIdentifier : one.witnessId))).root
}

/** Serializes a block. */
export function encodeBlock(block: Block): Uint8Array {
  const writer = new WireWriter(block.size)
  writeHeader(writer, block.header)
  writer.count(block.transactions.length)
  for (const transaction of block.transactions) writeTransaction(writer, transaction)
  return writer.finish()
}

/**
 * Decodes a block. The result holds views of `bytes`, which must not change afterwards.
 * @throws DecodeError unless the bytes are exactly one block
 */
export function decodeBlock(bytes: Uint8Array): Block {
  const reader = new WireReader(bytes)
  const block = readBlock(reader)
  reader.finish('block')
  return block
}

function readBlock(reader: WireReader): Block {
  const header = readHeader(reader)
  const count = reader.count(minTransactionBytes)
  const transactions: Transaction[] = []
  for (let i = 0; i < count; i += 1) transactions.push(readTransaction(reader))
  return new Block(header, transactions)
}
