import {
  bytes,
  encode,
  type Infer,
  list,
  natural,
  nodeId,
  sha256,
  shared,
  struct,
  text,
  toHex,
  union,
} from '@quorate/protocol-api'
import { transactionMessage } from '../chains/chain-node.ts'

const blockFields = {
  parent: text,
  height: natural,
  slot: natural,
  issuer: nodeId,
  /** The issuer's VRF proof for this slot. */
  proof: bytes,
  transactions: list(bytes),
}
const BlockContent = struct(blockFields)

export const Block = shared('Block', {
  /** The hash of the content, which the receiver recomputes. */
  id: text,
  ...blockFields,
  /** Of the id, under the issuer's key for this slot's key period. */
  signature: bytes,
})
export type Block = Infer<typeof Block>

export function idOf(content: Omit<Block, 'id' | 'signature'>): string {
  return toHex(sha256(encode(BlockContent, content as Infer<typeof BlockContent>)).subarray(0, 16))
}

/** A valid block, with the nonces that follow from its chain. */
export const ValidBlock = shared('ValidBlock', {
  block: Block,
  /** η of the block's epoch: the seed of its lottery. */
  nonce: bytes,
  /** The hash of the VRF values so far that make the next epoch's nonce. */
  candidateNonce: bytes,
})
export type ValidBlock = Infer<typeof ValidBlock>

const empty = new Uint8Array(0)

export const genesis = ValidBlock({
  block: Block({
    id: '0'.repeat(32),
    parent: '',
    height: 0,
    slot: 0,
    issuer: 0,
    proof: empty,
    transactions: [],
    signature: empty,
  }),
  nonce: empty,
  candidateNonce: empty,
})

export const PraosMessage = union({
  /** The end of the sender's chain, oldest block first: a new block, or the reply to `fetch`. */
  chain: { blocks: list(Block) },
  /** The sender has adopted a chain of this height. */
  tip: { height: natural },
  /** Asks for a chain that is longer than `height`. `locator` has ids from the sender's chain, newest first. */
  fetch: { height: natural, locator: list(struct({ id: text, height: natural })) },
  ...transactionMessage,
})
export type PraosMessage = Infer<typeof PraosMessage>

export const PraosRecord = union({
  /** The node adopts the chain that ends in these blocks. */
  chain: { blocks: list(ValidBlock) },
})
export type PraosRecord = Infer<typeof PraosRecord>
