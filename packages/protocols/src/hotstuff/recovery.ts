import { remember } from '../bft-log/requests.ts'
import { restore } from './execution.ts'
import type { Block } from './hotstuff.messages.ts'
import type { HotStuff } from './hotstuff.ts'

/** Rebuilds the volatile state from the disk, at the first start and after a crash. */
export function recover(node: HotStuff): void {
  const { view, height, block } = node.checkpoint
  if (height > 0) restore(node, node.checkpoint)
  else node.executed = { view, height, block }
  node.genericQC = node.lockedQC
  const blocks = node.blocksInOrder()
  for (const known of blocks) replayBlock(node, known)
  for (const known of blocks) {
    if (known.view > node.executed.view) {
      for (const request of known.requests) remember(node, request)
    }
  }
  node.curView = 1 + Math.max(node.genericQC.view, node.timeoutCertificate?.view ?? 0)
  restoreVote(node)
}

/** Recovers the highest certificate and the committed branch from a stored block. */
function replayBlock(node: HotStuff, { justify }: Block): void {
  if (justify.view > node.genericQC.view) node.genericQC = justify
  const decided = node.decidedBy(justify)
  if (decided !== undefined && decided.view > node.executed.view) node.commit(decided, false)
}

/** The latest vote is on disk. It is sent again when this node times out in its view. */
function restoreVote(node: HotStuff): void {
  if (node.votedView === 0) return
  node.ownVote = node.voteFor({ view: node.votedView, id: node.votedBlock }, 0)
  node.ownVoteReached(0)
}
