import { doubleSha256 } from '@quorate/primitives/sha256'
import {
  bytes,
  encode,
  type Infer,
  int,
  list,
  natural,
  sha256,
  shared,
  struct,
  text,
  toHex,
  union,
} from '@quorate/protocol-api'
import { transactionMessage } from '@quorate/protocols/chains/chain-node'
import type { LinkedBlock } from './block.ts'

const contentFields = {
  parent: text,
  height: natural,
  maker: natural,
  timeMs: int,
  uncles: list(text),
  transactions: list(bytes),
}
export const Content = struct(contentFields)
export type Content = Infer<typeof Content>

/** A block as it is sent and stored. Its seal is a mined header or its maker's signature. */
export const SealedBlock = shared('Block', { id: text, ...contentFields, seal: bytes })
export type SealedBlock = Infer<typeof SealedBlock>

/** A block that a node has, as the rules see it. */
export type NodeBlock = LinkedBlock<SealedBlock>

export const sealedOf = (block: NodeBlock) => block.data as SealedBlock
export const idOf = (block: NodeBlock) => sealedOf(block).id

export const genesisBlock = SealedBlock({
  id: 'genesis',
  parent: '',
  height: 0,
  maker: 0,
  timeMs: 0,
  uncles: [],
  transactions: [],
  seal: new Uint8Array(),
})

export function digestOf(content: Content | SealedBlock): Uint8Array {
  return sha256(encode(Content, content as Content))
}

/** A host verifies work on Bitcoin's form of an id. */
export function idOfHeader(header: Uint8Array): string {
  return toHex(doubleSha256(header).reverse())
}

export const ChainMessage = union({
  /** New blocks, oldest first, from a maker that sends them to all nodes. */
  publish: { blocks: list(SealedBlock) },
  /** The sender has a new block, which may not have reached all nodes. */
  announce: { id: text },
  /** The sender's head. It is repeated, so that lost messages do no lasting harm. */
  head: { id: text },
  /** Asks for a block and the ancestors that follow the first of `known` that is on its chain. */
  fetch: { id: text, known: list(text) },
  /** The answer, oldest first. It may end before the block `id`. */
  fetched: { id: text, blocks: list(SealedBlock) },
  ...transactionMessage,
})
export type ChainMessage = Infer<typeof ChainMessage>

export const recordKinds = {
  /** A valid block, and the head after it. */
  block: { block: SealedBlock, head: text },
  signed: { timeMs: int },
}
export const ChainRecord = union(recordKinds)
export type ChainRecord = Infer<typeof ChainRecord>
