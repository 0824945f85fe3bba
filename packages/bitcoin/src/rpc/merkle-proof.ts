/**
 * A header and a partial merkle tree that proves some transactions (BIP37). The tree is walked depth
 * first. One bit per node says whether a proven transaction is below it. A node's hash is included where
 * the walk does not descend.
 */

import {
  type Block,
  type BlockHeader,
  decodeHeader,
  encodeHeader,
  hashOf,
  headerBytes,
  type Identifier,
  merkleRoot,
  WireReader,
} from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'
import { bitBytes, countedBytes, int32Bytes, listBytes } from '../wire-bytes.ts'

export interface MerkleProof {
  readonly header: BlockHeader
  readonly transactionCount: number
  /** Empty if the hashes do not lead to the header's root. */
  readonly proven: readonly Identifier[]
}

export function encodeProof(
  { header, transactions }: Block,
  wanted: ReadonlySet<Identifier>,
): Uint8Array {
  const ids = transactions.map(({ id }) => id)
  const bits: boolean[] = []
  const hashes: Identifier[] = []
  const hashAt = (first: number, width: number): Identifier => {
    if (width === 1) return ids[first] as Identifier
    return parentOf(halves(first, width, ids.length).map((start) => hashAt(start, width / 2)))
  }
  const walk = (first: number, width: number) => {
    const hasWanted = ids.slice(first, first + width).some((id) => wanted.has(id))
    bits.push(hasWanted)
    if (width === 1 || !hasWanted) hashes.push(hashAt(first, width))
    else for (const start of halves(first, width, ids.length)) walk(start, width / 2)
  }
  walk(0, treeWidth(ids.length))
  return Buffer.concat([
    encodeHeader(header),
    int32Bytes(ids.length),
    listBytes(hashes.map(hashOf)),
    countedBytes(bitBytes(bits)),
  ])
}

/** @throws DecodeError */
export function decodeProof(bytes: Uint8Array): MerkleProof {
  const reader = new WireReader(bytes)
  const header = decodeHeader(reader.raw(headerBytes))
  const transactionCount = reader.uint32()
  const hashes = Array.from({ length: reader.count(32) }, () => reader.identifier()).reverse()
  const bits = reader.counted()
  const proven: Identifier[] = []
  let read = 0
  const walk = (first: number, width: number): Identifier => {
    const hasWanted = ((bits[read >> 3] ?? 0) >> (read & 7)) & 1
    read += 1
    if (hasWanted && width > 1)
      return parentOf(halves(first, width, transactionCount).map((start) => walk(start, width / 2)))
    const hash = hashes.pop()
    if (hash === undefined) throw new DecodeError('the proof has too few hashes')
    if (hasWanted) proven.push(hash)
    return hash
  }
  const holds = walk(0, treeWidth(transactionCount)) === header.merkleRoot && hashes.length === 0
  return { header, transactionCount, proven: holds ? proven : [] }
}

function treeWidth(leaves: number): number {
  return 2 ** Math.ceil(Math.log2(leaves))
}

/** The first leaves of a node's children. At the right edge it may have only one. */
function halves(first: number, width: number, leaves: number): number[] {
  return [first, first + width / 2].filter((start) => start < leaves)
}

function parentOf([left = '', right = left]: readonly Identifier[]): Identifier {
  return merkleRoot([left, right]).root
}
