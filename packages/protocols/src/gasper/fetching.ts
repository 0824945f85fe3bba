/** Blocks from peers: gossip, and fetching the ancestors that a node lacks, from the newest backwards. */
import type { NodeId } from '@quorate/protocol-api'
import type { Block, Root } from './gasper.messages.ts'
import type { Gasper } from './gasper.ts'
import { isWellFormed } from './signatures.ts'

export function onGossipedBlock(node: Gasper, from: NodeId, block: Block): void {
  if (node.blocks.has(block.id) || !isWellFormed(node, block)) return
  if (block.slot > node.slot) node.earlyBlocks.set(from, block)
  else importOrFetch(node, from, block)
}

/** Called when a slot begins. A block that is more than a slot early is dropped, and fetched if it matters. */
export function importEarlyBlocks(node: Gasper): void {
  if (node.earlyBlocks.size === 0) return
  for (const peer of node.host.peers) {
    const block = node.earlyBlocks.get(peer)
    if (block !== undefined && block.slot <= node.slot) importOrFetch(node, peer, block)
  }
  node.earlyBlocks.clear()
}

function importOrFetch(node: Gasper, from: NodeId, block: Block): void {
  if (node.blocks.has(block.parent)) return node.importBlock(from, block)
  if (!node.fetching.has(from)) node.fetching.set(from, [block])
  fetchBlock(node, from, block.parent)
}

/** Asks a peer for a block. If a branch from that peer is incomplete, this repeats the request for it instead. */
export function fetchBlock(node: Gasper, peer: NodeId, root: Root): void {
  const branch = node.fetching.get(peer) ?? []
  // Most gaps are one block. A longer one doubles the request each time.
  const count = Math.min(branch.length + 1, node.parameters.maxBlocksPerReply)
  node.host.send(peer, { kind: 'getBlocks', root: branch.at(-1)?.parent ?? root, count })
}

export function onGetBlocks(node: Gasper, from: NodeId, root: Root, count: number): void {
  const blocks: Block[] = []
  const maxBlocks = Math.min(count, node.parameters.maxBlocksPerReply)
  for (
    let block = node.database.get(root);
    block && blocks.length < maxBlocks;
    block = node.database.get(block.parent)
  ) {
    blocks.push(block)
  }
  node.host.send(from, { kind: 'blocks', blocks })
}

/** A branch's slots fall, and stay after the finalised checkpoint. That bounds what a peer can make a node keep. */
export function onBlocks(node: Gasper, from: NodeId, blocks: readonly Block[]): void {
  const branch = node.fetching.get(from) ?? []
  const isLate = branch.length > 0 && blocks.length > 0 && blocks[0]?.id !== branch.at(-1)?.parent
  if (isLate) return
  node.fetching.delete(from)
  for (const block of blocks) {
    if (node.blocks.has(block.id)) break
    const child = branch.at(-1)
    const fits = child
      ? block.id === child.parent && block.slot < child.slot
      : block.slot <= node.slot
    if (!fits || block.slot <= node.startSlotOf(node.finalized.epoch) || !isWellFormed(node, block))
      return
    branch.push(block)
  }
  const oldest = branch.at(-1)
  if (oldest === undefined || blocks.length === 0) return
  if (node.blocks.has(oldest.parent)) {
    for (const block of branch.reverse()) node.importBlock(from, block)
  } else {
    node.fetching.set(from, branch)
    fetchBlock(node, from, oldest.parent)
  }
}
