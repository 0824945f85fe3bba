import { decode, encode, equalBytes, type NodeId } from '@quorate/protocol-api'
import { type Checkpoint, installCheckpoint, takeCheckpoint } from '../../bft-log/checkpoints.ts'
import { executeBatch } from '../../bft-log/execution.ts'
import { type Block, BlockRef, type Message } from './messages.ts'
import type { Replica } from './replica.ts'

// Executes the final blocks, and fetches those that are missing. A final block and each of its ancestors is
// notarised, so a correct node has voted for its proposal, and has the block or a later checkpoint on disk.

/**
 * Executes the branch of the highest finalisation. A fetch that is under way keeps its target, or else a
 * steady flow of new finalisations could keep this node from ever executing anything.
 * @param live false during crash recovery
 */
export function executeFinalised(node: Replica, live: boolean): void {
  const { fetching } = node
  if (fetching !== undefined && !executeThrough(node, fetching.target, live)) return
  if (!executeThrough(node, node.finalisation, live)) return
  if (fetching !== undefined) node.host.cancelTimer('fetch')
  node.fetching = undefined
}

/** @returns false if a block is missing, which is then fetched */
function executeThrough(node: Replica, { view, block }: BlockRef, live: boolean): boolean {
  const { executed } = node
  if (view <= executed.view) return true
  const target = { view, block }
  const branch = [...node.branch(target, executed.view)]
  const below = branch.at(-1)?.parent ?? target
  if (below.view > executed.view) {
    const isNew = node.fetching?.missing.view !== below.view
    node.fetching = { target, missing: { view: below.view, block: below.block } }
    if (isNew) askForBlocks(node)
    return false
  }
  if (!equalBytes(below.block, executed.block)) {
    throw new Error(
      `the final block of view ${view} does not descend from the final block of view ${executed.view}`,
    )
  }
  for (const next of branch.reverse()) execute(node, next, live)
  return true
}

function execute(node: Replica, { view, id: block, requests }: Block, live: boolean): void {
  executeBatch(node, requests, view, live)
  const height = node.executed.height + 1
  node.executed = { view, block, height }
  if (height % node.parameters.checkpointBlocks === 0) {
    takeCheckpoint(node, height, encode(BlockRef, { view, block }))
  }
}

/** The last block that a checkpoint covers. */
export function executedAt({ position, data }: Checkpoint): Replica['executed'] {
  const { view, block } = decode(BlockRef, data)
  return { view, block, height: position }
}

function askForBlocks({ host, fetching, fetchPeer, executed, delta }: Replica): void {
  const peer = host.peers[fetchPeer]
  if (fetching === undefined || peer === undefined) return
  host.send(peer, { kind: 'fetchBlocks', ...fetching.missing, executed: executed.view })
  host.setTimer('fetch', 2 * delta)
}

export function onFetchTimeout(node: Replica): void {
  node.fetchPeer = (node.fetchPeer + 1) % node.host.peers.length
  askForBlocks(node)
}

/** Sends the block and its ancestors, or the checkpoint (state transfer) if they have been pruned. */
export function sendBlocks(node: Replica, to: NodeId, wanted: Message<'fetchBlocks'>): void {
  const { host, checkpoint, parameters } = node
  const blocks: Block[] = []
  for (const block of node.branch(wanted, wanted.executed)) {
    if (blocks.push(block) === parameters.maxViewsPerReply) break
  }
  if (blocks.length > 0) host.send(to, { kind: 'blocks', blocks })
  else if (checkpoint !== undefined && executedAt(checkpoint).view >= wanted.view) {
    host.send(to, { kind: 'snapshot', checkpoint })
  }
}

/** The hashes prove that these blocks are final. Each replaces any other proposal of its view. */
export function onBlocks(node: Replica, { blocks }: Message<'blocks'>): void {
  if (node.fetching === undefined) return
  let expected: BlockRef = node.fetching.missing
  for (const block of blocks) {
    if (expected.view <= node.executed.view) break
    if (!equalBytes(block.id, expected.block) || !equalBytes(node.idOf(block), block.id)) break
    if (node.blockOf(expected) === undefined) node.record({ kind: 'block', block })
    expected = block.parent
  }
  executeFinalised(node, true)
}

export function onSnapshot(node: Replica, { checkpoint }: Message<'snapshot'>): void {
  if (node.fetching === undefined || checkpoint.position <= node.executed.height) return
  if (!node.isCheckpoint(checkpoint)) return
  node.executed = executedAt(checkpoint)
  installCheckpoint(node, checkpoint, node.executed.view)
  executeFinalised(node, true)
}
