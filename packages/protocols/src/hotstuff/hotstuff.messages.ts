import {
  bytes,
  type Immutable,
  type Infer,
  list,
  natural,
  nodeId,
  option,
  shared,
  struct,
  union,
} from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'

/** The statements that nodes sign. The kind is encoded too, so a signature is not valid for another kind. */
export const Statement = union({
  /** The paper's vote, of type `generic`: this node found the block safe in this view. */
  vote: { view: natural, block: bytes },
  /** This node has timed out in this view. */
  newView: { view: natural },
  /** With this block, the replicated state has this digest. */
  checkpoint: { view: natural, height: natural, block: bytes, digest: bytes },
})
export type Statement = Infer<typeof Statement>

/** Signatures of one statement, by ascending node. */
export const Signatures = list(struct({ node: nodeId, signature: bytes }))
export type Signatures = Immutable<Infer<typeof Signatures>>

/** The paper's quorum certificate (QC): n − f nodes voted for this block in this view. */
export const Certificate = shared('Certificate', {
  view: natural,
  block: bytes,
  votes: Signatures,
})
export type Certificate = Infer<typeof Certificate>

/** A timeout certificate (TC): n − f nodes timed out in this view, so the next may begin (DiemBFT v4). */
export const TimeoutCertificate = shared('TimeoutCertificate', {
  view: natural,
  signatures: Signatures,
})
export type TimeoutCertificate = Infer<typeof TimeoutCertificate>

/** The fields that a block's id is the hash of. */
export const BlockContent = struct({
  view: natural,
  height: natural,
  justify: Certificate,
  requests: list(Request),
})

/**
 * A node of the paper's tree. It extends the block that `justify` certifies; the views between the
 * two are the paper's dummy nodes (section 5): it is a direct child if and only if its view is the next one.
 */
export const Block = shared('Block', {
  /** The hash of the other fields, which the receiver recomputes. */
  id: bytes,
  view: natural,
  /** The number of its ancestors, including the genesis block. */
  height: natural,
  justify: Certificate,
  requests: list(Request),
})
export type Block = Infer<typeof Block>

/** The state after a block, signed by n − f nodes. It replaces the branch up to that block. */
export const Checkpoint = shared('Checkpoint', {
  view: natural,
  height: natural,
  block: bytes,
  content: bytes,
  votes: Signatures,
})
export type Checkpoint = Infer<typeof Checkpoint>

export const HotStuffMessage = union({
  /** A leader's block. `timeout` is the TC that began its view, if its own `justify` did not. */
  generic: { block: Block, timeout: option(TimeoutCertificate) },
  /** Sent only to the next leader. */
  vote: { view: natural, block: bytes, signature: bytes },
  /** The nextView interrupt: the sender has timed out in `view`. */
  newView: {
    view: natural,
    /** The sender's genericQC. */
    justify: Certificate,
    /** The TC that began `view`, if `justify` did not. */
    timeout: option(TimeoutCertificate),
    /** The sender's vote in `view`, in case the next leader withholds it. */
    vote: option(struct({ block: bytes, signature: bytes })),
    /** The sender's pending requests, so that a request that reached one correct node reaches all. */
    requests: list(Request),
    signature: bytes,
  },
  /** The sender's highest certificates, for a node that is behind. */
  sync: { justify: Certificate, timeout: option(TimeoutCertificate) },
  /** Asks for a block, and for its ancestors down to the height after `above`. */
  fetch: { view: natural, block: bytes, above: natural },
  /** A branch, newest first: each block is the parent of the one before it. */
  blocks: { blocks: list(Block) },
  /** State transfer, for a node that requested blocks that have been pruned. */
  snapshot: { checkpoint: Checkpoint },
  /** Sent to the collector for this height. */
  checkpointVote: { height: natural, signature: bytes },
  /** n − f nodes have the same state at this height. */
  stable: { height: natural, votes: Signatures },
})
export type HotStuffMessage = Infer<typeof HotStuffMessage>
export type Message<K extends HotStuffMessage['kind']> = Extract<HotStuffMessage, { kind: K }>

/** The records of the write-ahead log. */
export const HotStuffRecord = union({
  block: { block: Block },
  /** lockedQC has risen. */
  lock: { certificate: Certificate },
  /** This node votes for this block, and for nothing else in this view, nor in any before it. */
  vote: { view: natural, block: bytes },
  timeout: { certificate: TimeoutCertificate },
  /** Replaces the checkpoint, and drops all blocks that do not descend from it. */
  checkpoint: { checkpoint: Checkpoint },
})
export type HotStuffRecord = Infer<typeof HotStuffRecord>

/** The genesis block's id. It is the only block whose certificate has no signatures. */
const genesisId = new Uint8Array(32)

export const genesisQC = Certificate({ view: 0, block: genesisId, votes: [] })

/** The initial state. */
export const genesis = Checkpoint({
  view: 0,
  height: 0,
  block: genesisId,
  content: new Uint8Array(0),
  votes: [],
})
