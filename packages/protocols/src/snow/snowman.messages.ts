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
  proposer: nodeId,
  transactions: list(bytes),
}
const BlockContent = struct(blockFields)

export const Block = shared('Block', {
  /** The hash of the content, which the receiver recomputes. */
  id: text,
  ...blockFields,
  /** The proposer's, of the id. */
  signature: bytes,
})
export type Block = Infer<typeof Block>

export function idOf(content: Omit<Block, 'id' | 'signature'>): string {
  return toHex(sha256(encode(BlockContent, content as Infer<typeof BlockContent>)).subarray(0, 16))
}

export const genesis = Block({
  id: '0'.repeat(32),
  parent: '',
  height: 0,
  slot: 0,
  proposer: 0,
  transactions: [],
  signature: new Uint8Array(0),
})

export const SnowmanMessage = union({
  /** A proposer's new block. */
  block: { block: Block },
  /** `height` is that of the asker's preferred block. */
  query: { poll: natural, height: natural },
  /** A vote for `preferred` and all its ancestors. An asker that lacks it counts the one of its own height. */
  chits: { poll: natural, preferred: text, preferredAtHeight: text },
  /** Asks for the peer's preferred chain above this height. */
  getBlocks: { above: natural },
  /** Oldest first. */
  blocks: { blocks: list(Block) },
  ...transactionMessage,
})
export type SnowmanMessage = Infer<typeof SnowmanMessage>
export type Message<Kind extends SnowmanMessage['kind']> = Extract<SnowmanMessage, { kind: Kind }>

export const SnowmanRecord = union({
  block: { block: Block },
  prefer: { id: text },
  accept: { id: text },
})
export type SnowmanRecord = Infer<typeof SnowmanRecord>
