/** Per-peer state: which blocks each peer has, what was requested from it, and the deadlines. */

import type { CompactBlock } from '@quorate/bitcoin-rules/compact-block'
import { type Identifier, nullIdentifier } from '@quorate/bitcoin-rules/identifier'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import type { NodeId } from '@quorate/protocol-api'
import type { BlockEntry } from './block-index.ts'
import type { Peer } from './nakamoto.state.ts'
import type { Nakamoto } from './nakamoto.ts'

/** Each unanswered request doubles the peer's next timeout, at most this many times. */
const maxBackoff = 6

export function initializePeers(node: Nakamoto): void {
  const { genesis } = node.index
  for (let i = 0; i < node.host.peers.length; i += 1) {
    node.peers.push({ ...newPeer })
    node.peerBest.push(genesis.id)
  }
}

export function peerOf(node: Nakamoto, id: NodeId): Peer {
  return node.peers[node.host.peers.indexOf(id)] as Peer
}

/** Resets the state of a peer that has restarted and forgotten earlier requests. */
export function forgetPeer(node: Nakamoto, peer: NodeId): void {
  const index = node.host.peers.indexOf(peer)
  releaseRequests(node, peer)
  node.peers[index] = { ...newPeer }
  node.peerBest[index] = node.index.genesis.id
  stopPushing(node, peer)
}

/** Frees a peer's slot, so that its outstanding requests can go to others. */
export function dropPeer(node: Nakamoto, peer: NodeId): void {
  remove(node.misbehaving, peer)
  forgetPeer(node, peer)
  for (const { holders } of node.wanted.values()) remove(holders, peer)
}

/** Neither side pushes to the other any more. */
export function stopPushing(node: Nakamoto, peer: NodeId): void {
  remove(node.pushing, peer)
  remove(node.pushTo, peer)
}

/**
 * Handles invalid data from a peer. If no correct node could have sent it, the peer is ignored from now
 * on.
 */
export function refuse(
  node: Nakamoto,
  from: NodeId,
  { rule, permanent, mutated }: RuleViolation,
): void {
  // An unknown ancestor proves nothing, because the peer may have seen more. Nor does one that is marked
  // invalid here, because the peer may not know why.
  if (rule !== 'previous-block' && (permanent || mutated)) node.ignore(from)
}

/**
 * Ignores the peers that announced this invalid block. Correct nodes announce only blocks that they have
 * validated.
 */
export function penalizeAnnouncers(node: Nakamoto, entry: BlockEntry): void {
  for (const peer of node.host.peers) {
    if (bestOf(node, peer).descendsFrom(entry)) node.shun(peer)
  }
}

/** Cancels the requests to a peer, so that others can be asked. */
export function releaseRequests(node: Nakamoto, from: NodeId): void {
  releaseBlocks(node, from)
  if (node.headersRequest?.peer === from) node.headersRequest = undefined
  remove(node.moreHeadersAt, from)
  node.presyncs.delete(from)
  disarmRequestTimer(node)
}

export function releaseBlocks(node: Nakamoto, from: NodeId): void {
  for (const [id, request] of node.requests) if (request.peer === from) settleRequest(node, id)
}

// The blocks that peers have.

/** The block of most work that a peer is known to have. */
export function bestOf(node: Nakamoto, peer: NodeId): BlockEntry {
  const id = node.peerBest[node.host.peers.indexOf(peer)] as Identifier
  return node.entryOf(id) ?? node.index.genesis
}

/** Replaces what a peer is known to have, even by a block with less work. */
export function setBestOf(node: Nakamoto, peer: NodeId, { id }: BlockEntry): void {
  node.peerBest[node.host.peers.indexOf(peer)] = id
}

/** A peer has shown that it has this block. */
export function recordPeerHas(node: Nakamoto, peer: NodeId, entry: BlockEntry): void {
  const index = node.host.peers.indexOf(peer)
  const best = node.peerBest[index]
  if (best === entry.id) return
  if (best === entry.header.previous || !node.isBetter(bestOf(node, peer), entry)) {
    node.peerBest[index] = entry.id
  }
}

// Requests.

/** Records a request for a block, or for its missing transactions if `compact` is given. */
export function expectBlock(
  node: Nakamoto,
  from: NodeId,
  id: Identifier,
  compact?: CompactBlock,
): void {
  const peer = peerOf(node, from)
  peer.inFlight += 1
  const deadline = deadlineOf(node, peer, peer.inFlight)
  node.requests.set(id, { peer: from, deadline, compact })
  armRequestTimer(node)
}

/**
 * The request for this block is over.
 * @returns false if there was none
 */
export function settleRequest(node: Nakamoto, id: Identifier): boolean {
  const request = node.requests.get(id)
  if (request === undefined) return false
  node.requests.delete(id)
  peerOf(node, request.peer).inFlight -= 1
  return true
}

/** The deadline for this many responses from a peer. */
export function deadlineOf(node: Nakamoto, peer: Peer, answers: number): number {
  const backoff = 2 ** Math.min(peer.unanswered, maxBackoff)
  return node.host.now() + Math.round(requestTimeoutMicros(node) * answers * backoff)
}

export function requestTimeoutMicros(node: Nakamoto): number {
  return Math.round(node.parameters.requestTimeoutMs * 1_000)
}

/** Whether any request is outstanding. */
export function isExpecting(node: Nakamoto): boolean {
  return node.requests.size > 0 || node.headersRequest !== undefined || node.wanted.size > 0
}

/** The request timer runs while any request is outstanding, and checks for overdue ones. */
export function armRequestTimer(node: Nakamoto): void {
  if (node.requestTimerArmed) return
  node.requestTimerArmed = true
  node.host.setTimer('request', requestTimeoutMicros(node))
}

export function disarmRequestTimer(node: Nakamoto): void {
  if (!node.requestTimerArmed || isExpecting(node)) return
  node.requestTimerArmed = false
  node.host.cancelTimer('request')
}

/** The state of a peer that has had no requests yet. */
const newPeer: Peer = { claimed: nullIdentifier, inFlight: 0, unanswered: 0 }

export function remove(list: NodeId[], element: NodeId): void {
  const index = list.indexOf(element)
  if (index >= 0) list.splice(index, 1)
}
