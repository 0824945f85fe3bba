/**
 * Block relay. A node announces a new tip by its header (BIP130) and sends the block to peers that
 * request it.
 *
 * A few peers have asked to receive new blocks at once as compact blocks (BIP152, high-bandwidth mode):
 * the header and short transaction ids. The receiver reconstructs the block from its mempool and
 * requests the missing transactions. If short ids collide, it requests the full block.
 */

import type { Block } from '@quorate/bitcoin-rules/block'
import {
  type CompactBlock,
  compactBlockOf,
  type Reconstruction,
  reconstruct,
} from '@quorate/bitcoin-rules/compact-block'
import type { BlockHeader } from '@quorate/bitcoin-rules/header'
import type { Identifier } from '@quorate/bitcoin-rules/identifier'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { NodeId } from '@quorate/protocol-api'
import { BlockEntry } from './block-index.ts'
import { acceptBlock, isEarly } from './chain-selection.ts'
import { acceptHeader } from './header-tree.ts'
import type { Message } from './nakamoto.messages.ts'
import type { Nakamoto } from './nakamoto.ts'
import {
  disarmRequestTimer,
  expectBlock,
  peerOf,
  recordPeerHas,
  refuse,
  settleRequest,
} from './peer-state.ts'
import {
  downloadWindow,
  evictHeaders,
  fetchFrom,
  fetchFromAll,
  lastStored,
  maxInFlight,
  receiveHeaders,
  resumeHeaders,
} from './synchronisation.ts'
import { effectsOf } from './utxo-set.ts'

/**
 * A reorg of up to this many blocks is announced with all of its headers, a longer one with only the
 * last.
 */
const maxAnnounced = 8
const nonceBytes = 8
/** A day of Bitcoin's blocks. */
export const maxTipAgeSpacings = 144

// Sending.

/**
 * Whether a block is so old that the node must still be catching up, and need not announce it. This uses
 * the header's timestamp. Knowing a better header would prove nothing, because its miner may never send
 * the block.
 */
export function isTooOldToAnnounce(node: Nakamoto, { header }: BlockEntry): boolean {
  const age = node.nowSeconds() - header.time
  return age > maxTipAgeSpacings * node.chain.targetSpacingSeconds
}

/** Whether this node mined the block. */
export function isOwnBlock(node: Nakamoto, entry: BlockEntry): boolean {
  return entry.height > 0 && effectsOf(node, entry).miner === node.host.self
}

export function announcementOf(fork: BlockEntry, tip: BlockEntry): Message<'headers'> {
  const count = tip.height - fork.height
  if (count === 1 || count > maxAnnounced) return tip.announcement
  const headers: BlockHeader[] = []
  for (let height = fork.height + 1; height <= tip.height; height += 1) {
    headers.push(tip.ancestor(height).header)
  }
  return { kind: 'headers', headers }
}

export function receiveGetData(
  node: Nakamoto,
  from: NodeId,
  { blocks, compact }: Message<'getData'>,
): void {
  if (blocks.length > maxInFlight) return node.ignore(from)
  const missing: Identifier[] = []
  for (const id of blocks) {
    const entry = node.entryOf(id)
    if (entry === undefined || !node.isStored(entry)) missing.push(id)
    else if (compact) node.host.sendEagerly(from, compactMessage(node, entry))
    else {
      const block = node.bodyOf(entry) as Block
      node.host.sendEagerly(from, { kind: 'block', block, padding: node.parameters.blockBytes })
    }
  }
  if (missing.length > 0) node.host.sendEagerly(from, { kind: 'notFound', blocks: missing })
}

/** A block in compact form, for one peer. */
export function compactMessage(node: Nakamoto, entry: BlockEntry): Message<'compactBlock'> {
  if (entry.compact !== undefined) return entry.compact
  const block = node.bodyOf(entry) as Block
  const hasShortIds = block.transactions.length > 1
  const compact = compactBlockOf(block, hasShortIds ? drawNonce(node) : new Uint8Array(nonceBytes))
  const message = {
    kind: 'compactBlock',
    compact,
    padding: node.parameters.compactBlockBytes,
  } as const
  // Without short ids there is no nonce, so all nodes send the same message.
  if (!hasShortIds) entry.compact = message
  return message
}

/**
 * Short ids depend on a nonce that differs for each block and peer, so a collision affects only one
 * link. Not even the block's miner can choose transactions whose short ids collide on every link
 * (BIP152).
 */
function drawNonce(node: Nakamoto): Uint8Array {
  return Uint8Array.from({ length: nonceBytes }, () => Math.floor(node.host.random() * 256))
}

export function receiveGetBlockTransactions(
  node: Nakamoto,
  from: NodeId,
  { block: id, indexes }: Message<'getBlockTransactions'>,
): void {
  const block = node.blockOf(id)
  if (block === undefined) return node.host.sendEagerly(from, { kind: 'notFound', blocks: [id] })
  if (indexes.length > block.transactions.length) return node.ignore(from)
  const transactions: Transaction[] = []
  for (const index of indexes) {
    const transaction = block.transactions[index]
    if (transaction === undefined) return node.ignore(from)
    transactions.push(transaction)
  }
  node.host.sendEagerly(from, restOfBlock(node, id, transactions))
}

/** The `blockTransactions` message that completes a compact block. */
export function restOfBlock(
  node: Nakamoto,
  block: Identifier,
  transactions: readonly Transaction[],
): Message<'blockTransactions'> {
  const { blockBytes, compactBlockBytes } = node.parameters
  const padding = Math.max(0, blockBytes - compactBlockBytes)
  return { kind: 'blockTransactions', block, transactions, padding }
}

// Receiving.

export function receiveBlock(node: Nakamoto, from: NodeId, { block }: Message<'block'>): void {
  const entry = acceptHeaderOf(node, from, block.header)
  if (entry !== undefined) takeBlock(node, from, entry, block)
}

/** Accepts the header of a received block. Returns undefined if the block is already stored or unusable. */
function acceptHeaderOf(node: Nakamoto, from: NodeId, header: BlockHeader): BlockEntry | undefined {
  const known = node.entryOf(header.id)
  if (known !== undefined && node.isStored(known)) {
    recordPeerHas(node, from, known)
    return undefined
  }
  if (known === undefined) evictHeaders(node)
  if (known === undefined && !node.isKnown(header.previous)) {
    receiveHeaders(node, from, [header])
    return undefined
  }
  const entry = known ?? acceptHeader(node, header)
  if (entry instanceof BlockEntry) {
    recordPeerHas(node, from, entry)
    return entry
  }
  refuse(node, from, entry)
  return undefined
}

/**
 * Handles a full block. An unsolicited block is accepted only if its branch is no worse than the active
 * chain and it is not far ahead.
 */
function takeBlock(node: Nakamoto, from: NodeId, entry: BlockEntry, block: Block): void {
  const asked = settleRequest(node, entry.id)
  disarmRequestTimer(node)
  if (!asked && (node.isBetter(node.tip, entry) || isFarAhead(node, entry))) return
  const broken = acceptBlock(node, entry, block)
  if (broken !== undefined) refuse(node, from, broken)
  peerOf(node, from).unanswered = 0
  resumeHeaders(node)
  if (node.headers.size === 0) {
    if (node.activeTip === entry.id) preferPeer(node, from)
    return
  }
  if (broken === undefined && !node.isIgnored(from)) fetchFrom(node, from)
  else fetchFromAll(node)
}

function isFarAhead(node: Nakamoto, entry: BlockEntry): boolean {
  if (node.isStored(entry.parent as BlockEntry)) return false
  return entry.height > lastStored(node, entry).height + downloadWindow
}

export function receiveCompactBlock(
  node: Nakamoto,
  from: NodeId,
  { compact }: Message<'compactBlock'>,
): void {
  const { id } = compact.header
  const entry = acceptHeaderOf(node, from, compact.header)
  if (entry === undefined || isEarly(node, entry)) return
  if (node.requests.get(id)?.compact !== undefined) return
  if (!hasModelledPart(node.host, node.parameters))
    return requestMissingTransactions(node, from, entry, compact, [])
  const result = reconstructBlock(node, entry, compact, [])
  switch (result.kind) {
    case 'complete':
      return takeBlock(node, from, entry, result.block)
    case 'missing':
      return requestMissingTransactions(node, from, entry, compact, result.indexes)
    case 'collision':
      return node.requestWhole(from, id)
  }
}

/**
 * A simulated block represents more transactions than it carries. Draws whether all of those are in the
 * mempool.
 */
function hasModelledPart(
  host: Nakamoto['host'],
  { compactBlockUsage }: Nakamoto['parameters'],
): boolean {
  return compactBlockUsage === 1 || host.random() < compactBlockUsage
}

/** A block with only a coinbase is complete in compact form, so the nodes of a host share one copy. */
export function sharedBlock({ sound }: BlockEntry, compact: CompactBlock): Block | undefined {
  if (compact.shortIds.length > 0 || compact.prefilled.length !== 1) return undefined
  return sound?.transactions[0] === compact.prefilled[0]?.transaction ? sound : undefined
}

/**
 * Reconstructs a block from its compact form.
 * @param sent transactions received for this block, used in addition to the mempool
 */
function reconstructBlock(
  node: Nakamoto,
  entry: BlockEntry,
  compact: CompactBlock,
  sent: readonly Transaction[],
): Reconstruction {
  const block = sharedBlock(entry, compact)
  if (block !== undefined) return { kind: 'complete', block }
  const available = [...sent]
  for (const { transaction } of node.pool.values()) available.push(transaction)
  return reconstruct(compact, available)
}

function requestMissingTransactions(
  node: Nakamoto,
  from: NodeId,
  entry: BlockEntry,
  compact: CompactBlock,
  indexes: readonly number[],
): void {
  settleRequest(node, entry.id)
  expectBlock(node, from, entry.id, compact)
  node.host.sendEagerly(from, { kind: 'getBlockTransactions', block: entry.id, indexes })
}

export function receiveBlockTransactions(
  node: Nakamoto,
  from: NodeId,
  { block: id, transactions }: Message<'blockTransactions'>,
): void {
  const request = node.requests.get(id)
  const entry = node.entryOf(id)
  if (request?.compact === undefined || entry === undefined || request.peer !== from) return
  const result = reconstructBlock(node, entry, request.compact, transactions)
  if (result.kind === 'complete') return takeBlock(node, from, entry, result.block)
  node.requestWhole(from, id)
}

// High-bandwidth peers.

/** Records whether a peer wants new blocks pushed to it. */
export function setPush(node: Nakamoto, to: NodeId, push: boolean): void {
  const wanted = node.pushTo.includes(to)
  if (push && !wanted) node.pushTo.push(to)
  if (!push && wanted) node.pushTo.splice(node.pushTo.indexOf(to), 1)
}

/**
 * Asks the peer that first delivered a new tip to push new blocks from now on. If that makes too many
 * such peers, the one that was first least recently is asked to stop.
 */
function preferPeer(node: Nakamoto, from: NodeId): void {
  const maxPushing = node.parameters.pushingPeers
  const { pushing } = node
  if (pushing.length > 0 && pushing[pushing.length - 1] === from) return
  const index = pushing.indexOf(from)
  if (index >= 0) pushing.splice(index, 1)
  else if (maxPushing > 0) node.host.sendEagerly(from, { kind: 'sendCompact', push: true })
  if (maxPushing > 0) pushing.push(from)
  if (pushing.length > maxPushing) {
    const dismissed = pushing.shift() as NodeId
    node.host.sendEagerly(dismissed, { kind: 'sendCompact', push: false })
  }
}
