import { equalBytes, type NodeId } from '@quorate/protocol-api'
import { runDecided } from './execution.ts'
import { status } from './gossip.ts'
import { replyToExecutedRequests } from './requests.ts'
import { restoreSnapshot } from './snapshots.ts'
import type { Message } from './tendermint.messages.ts'
import type { Tendermint } from './tendermint.ts'

// Block sync, or catch-up: a validator that is behind fetches decided blocks from its peers, each with its
// commit certificate. One that is far behind gets a snapshot (state sync), proved by the block that carries
// its hash.

/** The maximum number of blocks in one response. A validator that needs more asks again. */
const maxBlocks = 16

/**
 * Requests blocks from a peer at a later height. Each peer is asked once per height that it reports, so a
 * peer that claims a false height does not block requests to the others.
 */
export function requestBlocks(validator: Tendermint, peer: NodeId, height: number): void {
  const { askedHeights } = validator
  if (height <= (askedHeights.get(peer) ?? 0)) return
  askedHeights.set(peer, height)
  validator.host.send(peer, status(validator, true))
}

export function sendBlocks(validator: Tendermint, peer: NodeId, from: number): void {
  const { host, snapshot, commits, discarded } = validator
  if (from < discarded && snapshot !== undefined) {
    const commit = validator.commitAt(snapshot.height)
    host.send(peer, { kind: 'snapshot', snapshot, commit })
    return
  }
  const first = from - discarded
  host.send(peer, { kind: 'commits', commits: commits.slice(first, first + maxBlocks) })
}

export function onCommits(
  validator: Tendermint,
  peer: NodeId,
  { commits }: Message<'commits'>,
): void {
  const before = validator.height
  for (const commit of commits) {
    if (commit.block.height !== validator.height) continue
    if (!validator.isDecision(commit)) return
    validator.decide(commit)
  }
  if (validator.height > before) caughtUp(validator, peer)
}

export function onSnapshot(
  validator: Tendermint,
  peer: NodeId,
  { snapshot, commit }: Message<'snapshot'>,
): void {
  const { block } = commit
  if (snapshot.height <= validator.height || block.height !== snapshot.height) return
  if (!validator.isStateBefore(block, snapshot)) return
  if (!equalBytes(block.previous, snapshot.lastBlock) || !validator.isDecision(commit)) return
  const before = validator.index
  validator.record({ kind: 'install', snapshot, commit })
  validator.leaveHeight()
  restoreSnapshot(validator)
  const { index } = validator
  if (index > before) {
    validator.host.output({ kind: 'restored', index, term: snapshot.height - 1 })
  }
  replyToExecutedRequests(validator)
  runDecided(validator, true)
  caughtUp(validator, peer)
}

/** Resumes at the height reached, and asks the peer whether there is more. */
function caughtUp(validator: Tendermint, peer: NodeId): void {
  validator.enterNextHeight()
  validator.host.send(peer, status(validator, true))
}
