import {
  bytes,
  type Infer,
  list,
  natural,
  oneOf,
  shared,
  struct,
  union,
} from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { checkpointMessages, checkpointRecords } from '../../bft-log/checkpoints.ts'
import { Signatures } from '../../bft-log/signatures.ts'

/** Identifies a block: its view, and the hash of its content. */
export const BlockRef = struct({ view: natural, block: bytes })
export type BlockRef = Readonly<Infer<typeof BlockRef>>

/** The length of a block's id. */
export const idBytes = 32

/** The paper's dummy block ⊥. To nullify a view is to vote for it. */
export const dummy = new Uint8Array(0)

const content = {
  view: natural,
  /** The views between the parent's and this one must be nullified. */
  parent: BlockRef,
  requests: list(Request),
}

/** The fields that a block's id is the hash of. */
export const BlockContent = struct(content)

export const Block = shared('Block', { id: bytes, ...content })
export type Block = Infer<typeof Block>

/** What a node signs. The kind is signed too, so a signature is not valid for another kind. */
export const Statement = struct({
  kind: oneOf('vote', 'nullify', 'finalize'),
  view: natural,
  block: bytes,
})
export type Statement = Readonly<Infer<typeof Statement>>

/** Enough signatures of one statement. Each protocol says how many are enough. */
export const Certificate = shared('Certificate', {
  kind: oneOf('notarisation', 'nullification', 'finalisation'),
  view: natural,
  block: bytes,
  signatures: Signatures,
})
export type Certificate = Infer<typeof Certificate>

/** The genesis block is final without signatures. */
export const genesis = Certificate({
  kind: 'finalisation',
  view: 0,
  block: new Uint8Array(idBytes),
  signatures: [],
})

const signedBlock = { view: natural, block: bytes, signature: bytes }

/** The messages of both protocols. */
export const commonMessages = {
  propose: { block: Block },
  vote: signedBlock,
  nullify: { view: natural, signature: bytes },
  certificate: { certificate: Certificate },
  /**
   * Sent after a start and on a timeout. Nodes that are ahead answer with certificates. It carries pending
   * requests, so that a request that reached one correct node reaches all.
   */
  status: { view: natural, finalised: natural, requests: list(Request) },
  /** Asks for the certificates of `view` and of the views before it, down to the one after `finalised`. */
  fetchCertificates: { view: natural, finalised: natural },
  /** Asks for a block and its ancestors, down to the one after the view `executed`. */
  fetchBlocks: { view: natural, block: bytes, executed: natural },
  /** A branch, newest first: each block is the parent of the one before it. */
  blocks: { blocks: list(Block) },
  ...checkpointMessages,
}

export const ReplicaMessage = union({ ...commonMessages, finalize: signedBlock })
export type ReplicaMessage = Infer<typeof ReplicaMessage>
export type Message<K extends ReplicaMessage['kind']> = Extract<ReplicaMessage, { kind: K }>

/** The records of the write-ahead log. */
export const ReplicaRecord = union({
  block: { block: Block },
  /** This node has signed the statement. It is on disk before the signature leaves. */
  signed: { statement: Statement },
  certificate: { certificate: Certificate },
  ...checkpointRecords,
})
export type ReplicaRecord = Infer<typeof ReplicaRecord>
