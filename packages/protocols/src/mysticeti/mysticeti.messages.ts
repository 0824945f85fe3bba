import {
  bool,
  bytes,
  type Immutable,
  type Infer,
  list,
  natural,
  nodeId,
  shared,
  struct,
  union,
} from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { checkpointMessages, checkpointRecords } from '../bft-log/checkpoints.ts'

/** Names a block. An equivocator has several blocks in a round, and the id tells them apart. */
export const Reference = struct({ author: nodeId, round: natural, id: bytes })
export type Reference = Immutable<Infer<typeof Reference>>

const contentFields = {
  author: nodeId,
  /** From 1. Blocks of round 1 refer to nothing, so there are no genesis blocks. */
  round: natural,
  /** By ascending author, at most one for each. At least n − f are of the previous round. */
  references: list(Reference),
  requests: list(Request),
}

/** The fields that a block's id is the hash of. */
export const BlockContent = struct(contentFields)
export type BlockContent = Immutable<Infer<typeof BlockContent>>

/** A vertex of the DAG. The author signs the id, which the receiver recomputes. */
export const Block = shared('Block', { id: bytes, ...contentFields, signature: bytes })
export type Block = Infer<typeof Block>

/** For each author, a round. */
export const Rounds = list(natural)

export const MysticetiMessage = union({
  /** The protocol's only message. The others recover from losses and from equivocation. */
  block: { block: Block },
  /** Asks for the `wanted` blocks, and for each author's blocks above its round in `held`. */
  fetch: { wanted: list(Reference), held: Rounds },
  /** The reply to a fetch. `hasMore`: it was cut short. */
  blocks: { blocks: list(Block), hasMore: bool },
  ...checkpointMessages,
})
export type MysticetiMessage = Infer<typeof MysticetiMessage>
export type Message<K extends MysticetiMessage['kind']> = Extract<MysticetiMessage, { kind: K }>

/** The records of the write-ahead log. A block comes after its history. */
export const MysticetiRecord = union({ block: { block: Block }, ...checkpointRecords })
export type MysticetiRecord = Infer<typeof MysticetiRecord>
