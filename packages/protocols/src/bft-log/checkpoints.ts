import {
  bytes,
  durable,
  encode,
  type FieldValues,
  type Infer,
  type NodeId,
  natural,
  option,
  perNode,
  type Signature,
  shared,
  struct,
  text,
} from '@quorate/protocol-api'
import { encodeState, restoreState } from './execution.ts'
import type { LogNode } from './log-node.ts'
import { areSignaturesOf, Signatures, signaturesOf } from './signatures.ts'

// Checkpoints and state transfer for protocols in which every node sends to every other. At agreed positions
// each node broadcasts its signature of the replicated state. f + 1 signatures include a correct node's, so they
// prove the state to anybody. A node that has them stores the checkpoint and prunes its log, and from then on it
// answers requests for the pruned part with the checkpoint.

const unsignedFields = {
  /** How far the log had been executed, in a unit that the protocol chooses, such as blocks. Above 0. */
  position: natural,
  /** What the protocol needs to continue from here. It must be the same at every correct node. */
  data: bytes,
  /** The encoded `CheckpointContent`. */
  content: bytes,
}
const Candidate = struct(unsignedFields)
type Candidate = Infer<typeof Candidate>

export const Checkpoint = shared('Checkpoint', { ...unsignedFields, votes: Signatures })
export type Checkpoint = Infer<typeof Checkpoint>

export const checkpointState = {
  /** The latest stable checkpoint. The protocol's `apply` sets it, and prunes the log. */
  checkpoint: durable(option(Checkpoint)),
  /** This node's own state at the latest checkpoint position, until that is stable. */
  candidate: option(Candidate),
  /** The latest vote of each node. */
  checkpointVotes: perNode(struct({ position: natural, signature: bytes })),
}

export const checkpointMessages = {
  checkpointVote: { position: natural, signature: bytes },
  /** State transfer. The whole state comes in one message, which suits states of some megabytes. */
  snapshot: { checkpoint: Checkpoint },
}

export const checkpointRecords = { checkpoint: { checkpoint: Checkpoint } }

interface CheckpointVote {
  readonly position: number
  readonly signature: Signature
}

interface CheckpointingNode extends LogNode, FieldValues<typeof checkpointState> {
  /** f + 1: enough nodes to include a correct one. */
  readonly weakQuorum: number
  broadcast(message: { kind: 'checkpointVote' } & CheckpointVote): void
  record(record: { kind: 'checkpoint'; checkpoint: Checkpoint }): unknown
}

/** The leading text keeps the signature from being valid for any of the protocol's own statements. */
const Statement = struct({ domain: text, position: natural, data: bytes, digest: bytes })

function statementOf({ host }: LogNode, { position, data, content }: Candidate): Uint8Array {
  const digest = host.hash(content)
  return encode(Statement, { domain: 'checkpoint of the replicated state', position, data, digest })
}

/** Signs the current state. Every correct node must call it at the same positions, also during recovery. */
export function takeCheckpoint(node: CheckpointingNode, position: number, data: Uint8Array): void {
  node.candidate = { position, data, content: encodeState(node) }
  const signature = node.host.sign(statementOf(node, node.candidate))
  node.broadcast({ kind: 'checkpointVote', position, signature })
  onCheckpointVote(node, node.host.self, { position, signature })
}

/** Votes may come before this node is at their position. They are verified once it has a state to compare. */
export function onCheckpointVote(
  node: CheckpointingNode,
  from: NodeId,
  { position, signature }: CheckpointVote,
): void {
  const { candidate, checkpointVotes, weakQuorum, host } = node
  if (position < (checkpointVotes.get(from)?.position ?? 0)) return
  checkpointVotes.set(from, { position, signature })
  if (position !== candidate?.position) return
  const received = signaturesOf(checkpointVotes, (vote) => vote.position === position)
  if (received.length < weakQuorum) return
  const statement = statementOf(node, candidate)
  const votes = received.filter((vote) => {
    const isValid = host.verify(vote.node, statement, vote.signature)
    if (!isValid) checkpointVotes.delete(vote.node)
    return isValid
  })
  if (votes.length < weakQuorum) return
  node.candidate = undefined
  node.record({ kind: 'checkpoint', checkpoint: Checkpoint({ ...candidate, votes }) })
}

/** Have f + 1 nodes signed it? Until this is known, `data` and `content` must not be decoded. */
export function isStable(node: CheckpointingNode, checkpoint: Checkpoint): boolean {
  const statement = statementOf(node, checkpoint)
  return areSignaturesOf(node.host, statement, checkpoint.votes, node.weakQuorum)
}

/**
 * State transfer: stores a stable checkpoint that is ahead of this node, and continues from its state.
 * @param term the view or round of the last entry that it covers
 */
export function installCheckpoint(
  node: CheckpointingNode,
  checkpoint: Checkpoint,
  term: number,
): void {
  const before = node.lastIndex
  node.candidate = undefined
  node.record({ kind: 'checkpoint', checkpoint })
  restoreState(node, checkpoint.content)
  if (node.lastIndex > before) node.host.output({ kind: 'restored', index: node.lastIndex, term })
}
