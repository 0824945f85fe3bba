import { CoinSet } from '@quorate/bitcoin-rules/coin-set'
import {
  type CompactBlock,
  decodeCompactBlock,
  encodeCompactBlock,
} from '@quorate/bitcoin-rules/compact-block'
import { headerBytes } from '@quorate/bitcoin-rules/header'
import {
  hashOf,
  type Identifier,
  identifierAt,
  nullIdentifier,
} from '@quorate/bitcoin-rules/identifier'
import { transactionSize } from '@quorate/bitcoin-rules/transaction'
import type { Coin } from '@quorate/bitcoin-rules/transaction-fields'
import { countSize } from '@quorate/bitcoin-rules/wire-writer'
import { digestBytes } from '@quorate/primitives/sha256'
import {
  bool,
  bytes,
  immutable,
  map,
  mix,
  natural,
  naturalSize,
  struct,
  type Type,
  text,
} from '@quorate/protocol-api'

/** The size of a short transaction id (BIP152). */
const shortIdBytes = 6

/** A block hash or txid: a hex string in memory, and 32 bytes in messages. */
export const identifierType: Type<Identifier> = {
  ...text,
  name: 'identifier',
  minimumBytes: digestBytes,
  initial: () => nullIdentifier,
  write: (writer, value) => writer.raw(hashOf(value)),
  read: (reader) => identifierAt(reader.raw(digestBytes), 0),
  size: () => digestBytes,
  hash: mixIdentifier,
}

/** Uses the last eight digits, because proof of work makes the first ones zero. */
function mixIdentifier(hash: number, id: Identifier): number {
  return mix(mix(hash, fourDigits(id, 56)), fourDigits(id, 60))
}

function fourDigits(id: Identifier, at: number): number {
  return (
    id.charCodeAt(at) |
    (id.charCodeAt(at + 1) << 8) |
    (id.charCodeAt(at + 2) << 16) |
    (id.charCodeAt(at + 3) << 24)
  )
}

/** An unspent output, held by reference: all nodes on a branch share it. */
export const coinType: Type<Coin> = immutable({
  ...struct({ value: natural, lockingScript: bytes, height: natural, coinbase: bool }),
  name: 'coin',
})

const coinsByName = map(text, coinType)

/** The UTXO set at some block, also held by reference. */
export const coinSetType: Type<CoinSet> = {
  ...immutable<CoinSet>({
    name: 'coin set',
    minimumBytes: coinsByName.minimumBytes,
    write: (writer, value) => coinsByName.write(writer, value.table),
    read: (reader) => CoinSet.of(coinsByName.read(reader)),
    size: (value) => coinsByName.size(value.table),
    hash: (hash, value) => coinsByName.hash(hash, value.table),
    equal: (left, right) =>
      left === right ||
      (left.size === right.size && coinsByName.equal(new Map(left.table), right.table)),
    view: (value) => coinsByName.view(value.table),
  }),
  initial: () => CoinSet.of(new Map()),
}

export const compactBlockType: Type<CompactBlock> = immutable({
  name: 'compact block',
  minimumBytes: 1,
  write: (writer, value) => writer.bytes(encodeCompactBlock(value)),
  read: (reader) => decodeCompactBlock(reader.bytes()),
  size: (value) => {
    const size = compactBlockSize(value)
    return naturalSize(size) + size
  },
  hash: (hash, value) => mix(mix(hash, value.header.fingerprint), value.shortIds.length),
  equal: (left, right) => left === right || left.header.id === right.header.id,
  view: ({ header, shortIds, prefilled }) => ({
    id: header.id,
    transactions: shortIds.length + prefilled.length,
  }),
})

/** The size of the result of `encodeCompactBlock`. */
function compactBlockSize({ nonce, shortIds, prefilled }: CompactBlock): number {
  let size =
    headerBytes + nonce.length + countSize(shortIds.length) + shortIdBytes * shortIds.length
  size += countSize(prefilled.length)
  let next = 0
  for (const { index, transaction } of prefilled) {
    size += countSize(index - next) + transactionSize(transaction)
    next = index + 1
  }
  return size
}
