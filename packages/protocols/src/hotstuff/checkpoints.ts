import type { NodeId } from '@quorate/protocol-api'
import { encodeState } from '../bft-log/execution.ts'
import { type Block, Checkpoint, type Message } from './hotstuff.messages.ts'
import type { HotStuff } from './hotstuff.ts'

// Checkpoints, which the paper leaves to implementations: at certain heights every node signs the
// digest of its state. Once n − f have, at least f + 1 correct nodes can send that state to any node that
// lacks it, and nobody needs the blocks before. One node collects the signatures, another one each
// time, so that the number of messages stays linear.

/** After a block: signs the state if a checkpoint is due at this height. */
export function takeCheckpoint(node: HotStuff, { view, height, id }: Block, live: boolean): void {
  if (height % node.parameters.checkpointBlocks !== 0) return
  const content = encodeState(node)
  const candidate = { view, height, block: id, content }
  node.candidate = candidate
  if (!live) return
  const signature = node.signed(node.checkpointStatement(candidate))
  const collector = collectorOf(node, height)
  if (collector === node.host.self) onCheckpointVote(node, collector, { height, signature })
  else node.host.send(collector, { kind: 'checkpointVote', height, signature })
}

function collectorOf({ parameters, host }: HotStuff, height: number): NodeId {
  return (height / parameters.checkpointBlocks) % host.nodes.length
}

export function onCheckpointVote(
  node: HotStuff,
  from: NodeId,
  { height, signature }: Pick<Message<'checkpointVote'>, 'height' | 'signature'>,
): void {
  const { checkpoint } = node
  if (height === checkpoint.height) {
    // A late node may reach this height after the checkpoint was announced as stable, so announce it again.
    node.host.send(from, { kind: 'stable', height, votes: checkpoint.votes })
  }
  if (height <= checkpoint.height) return
  node.checkpointVotes.set(from, { height, signature })
  collectCheckpoint(node)
}

/** Votes may come before this node is at their height. They are verified once it has a state to compare. */
function collectCheckpoint(node: HotStuff): void {
  const { candidate, checkpointVotes, quorum } = node
  if (candidate === undefined || candidate.height <= node.checkpoint.height) return
  if (collectorOf(node, candidate.height) !== node.host.self) return
  const { height } = candidate
  if (node.collected(checkpointVotes, (vote) => vote.height === height).length < quorum) return
  const statement = node.checkpointStatement(candidate)
  for (const [voter, vote] of checkpointVotes) {
    if (vote.height === height && !node.isSignedBy(voter, statement, vote.signature)) {
      checkpointVotes.delete(voter)
    }
  }
  const votes = node.collected(checkpointVotes, (vote) => vote.height === height)
  if (votes.length < quorum) return
  node.record({ kind: 'checkpoint', checkpoint: Checkpoint({ ...candidate, votes }) })
  node.broadcast({ kind: 'stable', height, votes })
}

export function onStable(node: HotStuff, { height, votes }: Message<'stable'>): void {
  const { candidate } = node
  if (candidate?.height !== height || height <= node.checkpoint.height) return
  const checkpoint = Checkpoint({ ...candidate, votes })
  if (node.isCheckpoint(checkpoint)) node.record({ kind: 'checkpoint', checkpoint })
}
