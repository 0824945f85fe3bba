/**
 * Passing blocks on. A new tip is announced by its header (BIP130), and sent to those who ask for it. A
 * few peers have asked to get new blocks at once, in compact form (BIP152, high bandwidth): the header,
 * and short names of the transactions. The receiver puts the block together from its pool, and asks for
 * the transactions that it lacks. If short names collide, it asks for the whole block.
 */

import type { Block } from '../../bitcoin-rules/block.ts'
import {
  type CompactBlock,
  compactBlockOf,
  type Reconstruction,
  reconstruct,
} from '../../bitcoin-rules/compact-block.ts'
import type { BlockHeader } from '../../bitcoin-rules/header.ts'
import type { Identifier } from '../../bitcoin-rules/identifier.ts'
import type { Transaction } from '../../bitcoin-rules/transaction.ts'
import type { NodeId } from '../../model/index.ts'
import { BlockEntry } from './block-index.ts'
import { acceptBlock, isEarly } from './chain-selection.ts'
import { acceptHeader } from './header-tree.ts'
import type { Message } from './nakamoto.messages.ts'
import type { Nakamoto } from './nakamoto.ts'
import {
  disarmRequestTimer,
  expectBlock,
  notePeerHas,
  peerOf,
  refuse,
  settleRequest,
} from './peer-state.ts'
import {
  downloadWindow,
  fetchFrom,
  fetchFromAll,
  lastStored,
  maxInFlight,
  receiveHeaders,
  resumeHeaders,
} from './synchronisation.ts'
import { effectsOf } from './utxo-set.ts'

/** A reorganisation of up to so many blocks is announced with all its headers, a longer one with the last. */
const maxAnnounced = 8
const nonceBytes = 8
/** A day of Bitcoin's blocks. */
export const maxTipAgeSpacings = 144

// Sending.

/**
 * Is this block old? Then the node is still catching up, and has no news for others. The time in the
 * header tells. A better header that is known would not: its finder may never send the block.
 */
export function isStale(node: Nakamoto, { header }: BlockEntry): boolean {
  const age = node.nowSeconds() - header.time
  return age > maxTipAgeSpacings * node.chain.targetSpacingSeconds
}

/** Did this node find the block? */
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
  // Without short names there is no nonce: all nodes send the same.
  if (!hasShortIds) entry.compact = message
  return message
}

/**
 * Each compact block has a nonce of its own for each peer, on which its short names depend. So names that
 * collide do so on one link only. Not even the finder of the block can choose transactions whose names
 * collide on all links (BIP152).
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

/** What a peer lacked to put a compact block together. */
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

/** The place of a block that came, by its header. Undefined if the block is stored or of no use. */
function acceptHeaderOf(node: Nakamoto, from: NodeId, header: BlockHeader): BlockEntry | undefined {
  const known = node.entryOf(header.id)
  if (known !== undefined && node.isStored(known)) {
    notePeerHas(node, from, known)
    return undefined
  }
  if (known === undefined && !node.isKnown(header.previous)) {
    receiveHeaders(node, from, [header])
    return undefined
  }
  const entry = known ?? acceptHeader(node, header)
  if (entry instanceof BlockEntry) {
    notePeerHas(node, from, entry)
    return entry
  }
  refuse(node, from, entry)
  return undefined
}

/** A whole block came. One that was not asked for is taken only if it is on no worse branch and not far ahead. */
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

/** A simulated block stands for more transactions than it has. Are those all in the pool? Chance decides. */
function hasModelledPart(
  host: Nakamoto['host'],
  { compactBlockUsage }: Nakamoto['parameters'],
): boolean {
  return compactBlockUsage === 1 || host.random() < compactBlockUsage
}

/** If a block has no payments, its compact form is all of it, and the nodes of one host share one copy. */
export function sharedBlock({ sound }: BlockEntry, compact: CompactBlock): Block | undefined {
  if (compact.shortIds.length > 0 || compact.prefilled.length !== 1) return undefined
  return sound?.transactions[0] === compact.prefilled[0]?.transaction ? sound : undefined
}

/**
 * Puts a block together.
 * @param sent transactions that came for the block, beside those of the pool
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

// Who pushes.

/** A peer wants new blocks to be pushed, or no longer. */
export function setPush(node: Nakamoto, to: NodeId, push: boolean): void {
  const wanted = node.pushTo.includes(to)
  if (push && !wanted) node.pushTo.push(to)
  if (!push && wanted) node.pushTo.splice(node.pushTo.indexOf(to), 1)
}

/**
 * A peer was the first with a new tip: asks it to push new blocks from now on. If too many peers do, the
 * one that was first least recently is told to stop.
 */
function preferPeer(node: Nakamoto, from: NodeId): void {
  const max = node.parameters.pushingPeers
  const { pushing } = node
  if (pushing.length > 0 && pushing[pushing.length - 1] === from) return
  const index = pushing.indexOf(from)
  if (index >= 0) pushing.splice(index, 1)
  else if (max > 0) node.host.sendEagerly(from, { kind: 'sendCompact', push: true })
  if (max > 0) pushing.push(from)
  if (pushing.length > max) {
    const dismissed = pushing.shift() as NodeId
    node.host.sendEagerly(dismissed, { kind: 'sendCompact', push: false })
  }
}
