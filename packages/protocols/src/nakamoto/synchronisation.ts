/**
 * Headers-first synchronisation. When a peer announces an unknown block, the node requests the headers
 * that lead to it. Valid headers cost work to produce, so the node requests blocks only then, a few at a
 * time from every peer that has them. Both sides send `hello` with their tips, whichever of them
 * connected.
 *
 * About `headersAhead` headers may wait for their blocks. At that limit, the download of a better branch
 * pauses until blocks have arrived. Any other branch is forgotten, and continues as a presync
 * (`presync.ts`), so the most work wins at any depth.
 */

import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import { type Identifier, nullIdentifier } from '@quorate/bitcoin-rules/identifier'
import { locatorHeights, maxLocator } from '@quorate/bitcoin-rules/locator'
import type { RuleViolation } from '@quorate/bitcoin-rules/rule-violation'
import type { NodeId } from '@quorate/protocol-api'
import type { BlockEntry } from './block-index.ts'
import { isEarly, repairBestHeader } from './chain-selection.ts'
import type { Message, NakamotoMessage } from './nakamoto.messages.ts'
import type { Peer, Presync } from './nakamoto.state.ts'
import type { Nakamoto } from './nakamoto.ts'
import {
  armRequestTimer,
  bestOf,
  deadlineOf,
  disarmRequestTimer,
  expectBlock,
  forgetPeer,
  peerOf,
  recordPeerHas,
  refuse,
  releaseBlocks,
  remove,
  setBestOf,
  settleRequest,
} from './peer-state.ts'
import { hasMoreWork, lastCommitted, presyncOf, secondPassOf } from './presync.ts'

/** The most headers in one message. */
export const maxHeaders = 2_000
/** The most blocks that one peer is asked for at a time. */
export const maxInFlight = 16
/** Blocks are requested up to this far above the last stored one. */
export const downloadWindow = 1_024

/** The result of accepting a chain of headers. */
export interface AcceptedHeaders {
  /** The last that was accepted. */
  readonly end: BlockEntry | undefined
  /** The rule that the next header violates. */
  readonly broken: RuleViolation | undefined
}

// Headers.

export function receiveHello(
  node: Nakamoto,
  from: NodeId,
  { tip, answer }: Message<'hello'>,
): void {
  if (answer) {
    forgetPeer(node, from)
    node.host.sendEagerly(from, { kind: 'hello', tip: node.tip.header, answer: false })
  }
  receiveHeaders(node, from, [tip])
}

export function receiveHeaders(
  node: Nakamoto,
  from: NodeId,
  headers: readonly BlockHeader[],
): void {
  const first = headers[0]
  if (first === undefined) return finishHeaders(node, from)
  const known = node.entryOf(first.id)
  if (headers.length === 1 && known !== undefined && node.isStored(known)) {
    return recordPeerHas(node, from, known)
  }
  if (headers.length > maxHeaders) return node.ignore(from)
  if (known === undefined && !node.isKnown(first.previous)) {
    if (node.marks.has(first.previous)) return
    const presync = node.presyncs.get(from)
    if (presync?.last === first.previous && !hasMoreWork(node, presync)) {
      return continueFirstPass(node, from, presync, headers)
    }
    peerOf(node, from).claimed = (headers[headers.length - 1] as BlockHeader).id
    requestHeaders(node, from)
    return
  }
  const { end, broken } = node.acceptHeaders(headers)
  if (end !== undefined && isRepeated(node, from, end, headers.length)) return
  const isSwapped = end !== undefined && !checkSecondPass(node, from, end)
  if (end !== undefined) recordHeaders(node, from, end)
  if (broken !== undefined) refuse(node, from, broken)
  if (isSwapped) node.branchSwapped(from)
  evictHeaders(node)
  const hasMore = headers.length === maxHeaders && broken === undefined && !isSwapped
  if (hasMore) requestMoreHeaders(node, from, end)
  else if (node.headersRequest !== undefined) finishHeaders(node, from)
  if (end !== undefined && node.isKnown(end.id) && !node.isIgnored(from)) fetchFrom(node, from, end)
}

/** Sums headers without storing them. If that shows more work than the tip has, the second pass begins. */
function continueFirstPass(
  node: Nakamoto,
  from: NodeId,
  presync: Presync,
  headers: readonly BlockHeader[],
): void {
  let broken: RuleViolation | undefined
  for (const header of headers) broken ??= node.sumHeader(presync, header)
  if (broken !== undefined) refuse(node, from, broken)
  if (node.isIgnored(from)) return
  const hasMore = headers.length === maxHeaders && broken === undefined
  if (!hasMore && !hasMoreWork(node, presync)) return finishHeaders(node, from)
  node.headersRequest = undefined
  requestHeaders(node, from)
}

/**
 * Whether these headers of a second pass repeat an earlier answer, so that the next are requested already.
 * After a reorg of the peer, a new answer can have only known headers too, because a locator is sparse.
 * Such an answer is full, and begins after a block of the current locator.
 */
function isRepeated(node: Nakamoto, from: NodeId, end: BlockEntry, count: number): boolean {
  const best = bestOf(node, from)
  if (secondPassOf(node, from) === undefined || !best.descendsFrom(end)) return false
  return count < maxHeaders || !locatorHeights(best.height).includes(end.height - count)
}

/** Records what a peer has. A presync follows its latest headers, even if it had a better branch before. */
function recordHeaders(node: Nakamoto, from: NodeId, end: BlockEntry): void {
  const startsPresync = isFull(node) && !node.isStored(end) && node.isStored(bestOf(node, from))
  if (startsPresync || node.presyncs.has(from)) setBestOf(node, from, end)
  else recordPeerHas(node, from, end)
}

/**
 * Compares stored headers with the peer's presync, and ends a presync that has no more use.
 * @returns false if they are not the headers that the peer sent in the first pass
 */
function checkSecondPass(node: Nakamoto, from: NodeId, end: BlockEntry): boolean {
  const presync = secondPassOf(node, from)
  const isOver = presync === undefined || end.chainWork >= presync.chainWork
  if (!isOver && lastCommitted(presync, end) !== undefined) return true
  node.presyncs.delete(from)
  return isOver
}

function isFull(node: Nakamoto): boolean {
  return node.headers.size >= node.parameters.headersAhead
}

/**
 * If too many headers are pending, keeps only the branches that are being downloaded. Any other branch
 * of a peer is reduced to a presync.
 */
export function evictHeaders(node: Nakamoto): void {
  if (!isFull(node)) return
  const kept: BlockEntry[] = []
  const evicted = new Map<NodeId, BlockEntry>()
  for (const peer of node.host.peers) {
    const best = bestOf(node, peer)
    if (node.isIgnored(peer) || node.isStored(best)) continue
    if (lastWanted(node, peer, best) === undefined) evicted.set(peer, best)
    else kept.push(best)
  }
  keepBranches(node, kept)
  for (const [peer, best] of evicted) {
    if (node.isKnown(best.id)) continue
    if (!node.presyncs.has(peer)) node.presyncs.set(peer, presyncOf(node, best))
    setBestOf(node, peer, lastStored(node, best))
  }
}

/** Forgets the pending headers of all other branches, and the requests for their blocks. */
export function keepBranches(node: Nakamoto, ends: readonly BlockEntry[]): void {
  node.forgetSideBranches(ends)
  for (const id of node.requests.keys()) if (!node.isKnown(id)) settleRequest(node, id)
  repairBestHeader(node)
}

/**
 * Whether this message announces a block that needs no further action. Most do, because every peer
 * announces every block. For the tip, the sender does not matter, as the tip has already been announced
 * to it. For the best header, if its block is in flight, only the sender is noted.
 */
export function isKnownAnnouncement(
  node: Nakamoto,
  from: NodeId,
  message: NakamotoMessage,
): boolean {
  if (message.kind !== 'headers' || message.headers.length !== 1) return false
  const { id } = message.headers[0] as BlockHeader
  if (id === node.activeTip) return true
  if (id !== node.bestHeader || !node.requests.has(id)) return false
  const index = node.host.peers.indexOf(from)
  if (index >= 0) node.peerBest[index] = id
  return true
}

/**
 * Asks a peer for the headers that follow a branch. One peer is asked at a time.
 * @param after the last header that the peer has sent, if it has more. Its branch may not be the best yet
 */
function requestHeaders(node: Nakamoto, from: NodeId, after?: BlockEntry): void {
  if (node.headersRequest !== undefined) return
  node.headersRequest = { peer: from, deadline: deadlineOf(node, peerOf(node, from), 1) }
  armRequestTimer(node)
  remove(node.moreHeadersAt, from)
  node.host.sendEagerly(from, { kind: 'getHeaders', locator: locatorFor(node, from, after) })
}

/** The locator for the headers after this one (default: the best header), or for the next of a presync. */
export function locatorFor(node: Nakamoto, peer: NodeId, after?: BlockEntry): Identifier[] {
  const presync = node.presyncs.get(peer)
  const best = node.entry(node.bestHeader)
  if (presync === undefined) return locatorOf(after ?? best)
  if (hasMoreWork(node, presync)) return locatorOf(bestOf(node, peer))
  return [presync.last, ...locatorOf(best)]
}

function locatorOf(end: BlockEntry): Identifier[] {
  return locatorHeights(end.height).map((height) => end.ancestor(height).id)
}

/**
 * The peer has more headers. If many are already waiting for their blocks, the request is postponed,
 * because an attacker could otherwise fill memory with headers.
 */
function requestMoreHeaders(node: Nakamoto, from: NodeId, last: BlockEntry | undefined): void {
  node.headersRequest = undefined
  const mayContinue = !isFull(node) || (last !== undefined && !awaitsBlocks(node, from))
  if (mayContinue) requestHeaders(node, from, last)
  else if (!node.moreHeadersAt.includes(from)) node.moreHeadersAt.push(from)
}

/** Sends a postponed headers request, once enough blocks have arrived, or all that are wanted of its peer. */
export function resumeHeaders(node: Nakamoto): void {
  if (node.moreHeadersAt.length === 0 || node.headersRequest !== undefined) return
  const hasRoom = node.headers.size <= node.parameters.headersAhead / 2
  const peer = node.moreHeadersAt.find((id) => hasRoom || !awaitsBlocks(node, id))
  if (peer !== undefined) requestHeaders(node, peer, bestOf(node, peer))
}

/**
 * Called when a peer has sent all of its headers. Peers that announced blocks that are still unknown are
 * next.
 */
function finishHeaders(node: Nakamoto, from: NodeId): void {
  if (node.headersRequest?.peer !== from) return
  node.headersRequest = undefined
  const peer = peerOf(node, from)
  peer.claimed = nullIdentifier
  peer.unanswered = 0
  for (const id of node.host.peers) {
    const other = peerOf(node, id)
    if (other.claimed === nullIdentifier || node.isIgnored(id)) continue
    const claimed = node.entryOf(other.claimed)
    if (claimed === undefined) requestHeaders(node, id)
    else {
      other.claimed = nullIdentifier
      recordPeerHas(node, id, claimed)
      fetchFrom(node, id)
    }
  }
  resumeHeaders(node)
  disarmRequestTimer(node)
}

export function receiveGetHeaders(
  node: Nakamoto,
  from: NodeId,
  { locator }: Message<'getHeaders'>,
): void {
  if (locator.length > maxLocator || locator.length === 0) return node.ignore(from)
  let common = node.index.genesis
  for (const id of locator) {
    const entry = node.entryOf(id)
    if (entry === undefined || !node.isActive(entry)) continue
    common = entry
    break
  }
  // If each node presyncs the other's branch, a locator names headers that its sender has only summed.
  if (!node.presyncs.has(from)) recordPeerHas(node, from, common)
  const headers: BlockHeader[] = []
  const end = Math.min(node.tip.height, common.height + maxHeaders)
  for (let height = common.height + 1; height <= end; height += 1) {
    headers.push(node.entry(node.activeChain[height] as Identifier).header)
  }
  node.host.sendEagerly(from, { kind: 'headers', headers })
}

// Blocks.

/** Asks a peer for missing blocks of a branch that it has, if that may be better than the active chain. */
export function fetchFrom(node: Nakamoto, from: NodeId, end = bestOf(node, from)): void {
  const peer = peerOf(node, from)
  const free = maxInFlight - peer.inFlight
  const last = free > 0 ? lastWanted(node, from, end) : undefined
  if (last === undefined || node.isStored(last)) return
  const { tip } = node
  // Another peer with as much work is no source for a presync's branch, since it may just have the active chain.
  if (peer.unanswered > 0 && !node.isBetter(tip, end) && hasBetterSource(node, peer, end)) return
  if (last.parent === tip) return requestNext(node, from, last)
  const wanted = missingBlocks(node, last, free)
  if (wanted.length > 0) requestBlocks(node, from, wanted)
}

/**
 * The last block to download of a peer's branch: `end` if the branch is no worse than the active chain, or
 * else the last one that is known to lead to more work.
 */
function lastWanted(node: Nakamoto, from: NodeId, end: BlockEntry): BlockEntry | undefined {
  if (!node.isBetter(node.tip, end)) return end
  const presync = secondPassOf(node, from)
  return presync && lastCommitted(presync, end)
}

function awaitsBlocks(node: Nakamoto, from: NodeId): boolean {
  const last = lastWanted(node, from, bestOf(node, from))
  return last !== undefined && !node.isStored(last)
}

/** Asks for the block after the tip in compact form: most of its transactions should be in the mempool. */
function requestNext(node: Nakamoto, from: NodeId, next: BlockEntry): void {
  if (node.requests.has(next.id) || isEarly(node, next)) return
  expectBlock(node, from, next.id)
  node.host.sendEagerly(from, next.request)
}

/** Whether another peer has as much work and fewer unanswered requests, and should be asked instead. */
function hasBetterSource(node: Nakamoto, { unanswered }: Peer, end: BlockEntry): boolean {
  return node.host.peers.some(
    (id) =>
      peerOf(node, id).unanswered < unanswered &&
      !node.isIgnored(id) &&
      !node.isBetter(end, bestOf(node, id)),
  )
}

/** Requests missing blocks from all peers, starting with those that have the fewest unanswered requests. */
export function fetchFromAll(node: Nakamoto): void {
  if (node.headers.size === 0) return
  const peers = node.host.peers.filter((id) => !node.isIgnored(id))
  peers.sort((left, right) => peerOf(node, left).unanswered - peerOf(node, right).unanswered)
  for (const id of peers) fetchFrom(node, id)
}

/** Up to `count` missing blocks of the branch that ends in `end`, lowest first, that no peer was asked for. */
function missingBlocks(node: Nakamoto, end: BlockEntry, count: number): Identifier[] {
  const last = lastStored(node, end)
  let at = end.ancestor(Math.min(end.height, last.height + downloadWindow))
  const missing: Identifier[] = []
  for (; at !== last; at = at.parent as BlockEntry) {
    if (!node.requests.has(at.id) && !isEarly(node, at)) missing.push(at.id)
  }
  return missing.reverse().slice(0, count)
}

/** The highest stored block on the branch that ends in `end`. All below it are stored too. */
export function lastStored(node: Nakamoto, end: BlockEntry): BlockEntry {
  const { parent } = end
  if (parent !== undefined && node.isStored(parent)) return parent
  let stored = 0
  let missing = end.height
  while (missing - stored > 1) {
    const middle = Math.floor((stored + missing) / 2)
    if (node.isStored(end.ancestor(middle))) stored = middle
    else missing = middle
  }
  return end.ancestor(stored)
}

export function requestBlocks(node: Nakamoto, from: NodeId, blocks: readonly Identifier[]): void {
  for (const id of blocks) expectBlock(node, from, id)
  node.host.sendEagerly(from, { kind: 'getData', blocks, compact: false })
}

export function receiveNotFound(
  node: Nakamoto,
  from: NodeId,
  { blocks }: Message<'notFound'>,
): void {
  const peer = peerOf(node, from)
  for (const id of blocks) {
    if (node.requests.get(id)?.peer !== from) continue
    settleRequest(node, id)
    peer.unanswered += 1
    // The peer lacks a block that it announced. Request nothing more until it announces another.
    setBestOf(node, from, node.index.genesis)
  }
  fetchFromAll(node)
  disarmRequestTimer(node)
}

// Timeouts.

/** Cancels overdue requests. */
export function releaseOverdue(node: Nakamoto): void {
  const now = node.host.now()
  const late = new Set<NodeId>()
  for (const { peer, deadline } of node.requests.values()) if (deadline <= now) late.add(peer)
  for (const peer of late) {
    releaseBlocks(node, peer)
    peerOf(node, peer).unanswered += 1
  }
  const asked = node.headersRequest
  if (asked !== undefined && asked.deadline <= now) headersTimedOut(node, asked.peer)
}

function headersTimedOut(node: Nakamoto, late: NodeId): void {
  peerOf(node, late).unanswered += 1
  node.headersRequest = undefined
  requestHeadersFromNextPeer(node)
}

/**
 * After a headers request has timed out, tries the peer with the fewest unanswered requests among those
 * that announced unknown blocks.
 */
export function requestHeadersFromNextPeer(node: Nakamoto): void {
  const claimants = node.host.peers.filter(
    (id) => peerOf(node, id).claimed !== nullIdentifier && !node.isIgnored(id),
  )
  claimants.sort((left, right) => peerOf(node, left).unanswered - peerOf(node, right).unanswered)
  if (claimants[0] !== undefined) requestHeaders(node, claimants[0])
  else resumeHeaders(node)
}
