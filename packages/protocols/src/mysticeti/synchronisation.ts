import { maxOf, minOf, type NodeId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { installCheckpoint, isStable } from '../bft-log/checkpoints.ts'
import { blockBy, blocksOf, insertSorted, refersTo, resolve } from './dag.ts'
import { Block, type Message, type Reference } from './mysticeti.messages.ts'
import type { Mysticeti } from './mysticeti.ts'

// How blocks get into the DAG. No quorum has certified that a block is available, so a node accepts it only with
// its whole history. Until then the block is suspended, and the node fetches the history from the peer that sent
// it. A correct peer has that history, or a checkpoint that replaces it. Each peer has its own queue of suspended
// blocks, so a Byzantine one can only fill and block its own.

/** A reply ends with the block that takes it to this size, so that it fits into one message. */
const maxReplyBytes = 4 << 20

export function onBlock(node: Mysticeti, from: NodeId, { block }: Message<'block'>): void {
  const wasFetching = node.suspended.has(from)
  if (!suspend(node, from, block)) return
  acceptSuspended(node)
  if (!wasFetching && node.suspended.has(from)) fetchFrom(node, from)
}

export function onBlocks(node: Mysticeti, from: NodeId, reply: Message<'blocks'>): void {
  let hasNews = false
  for (const block of reply.blocks) hasNews = suspend(node, from, block) || hasNews
  if (!hasNews) return
  acceptSuspended(node)
  if (reply.hasMore || node.suspended.has(from)) fetchFrom(node, from)
}

/** Queues a block if it is new and valid. Returns whether it did. */
function suspend(node: Mysticeti, from: NodeId, block: Block): boolean {
  if (!isMissing(node, block) || !node.isValid(block)) return false
  const queue = node.suspended.get(from) ?? []
  if (!insertSorted(queue, block)) return false
  node.suspended.set(from, queue)
  // Evict the highest-round block, so that the search for a long history keeps moving towards the DAG.
  const maxSuspended = 2 * node.parameters.maxRoundsPerReply * node.host.nodes.length
  return queue.length <= maxSuspended || queue.pop() !== block
}

function isMissing(node: Mysticeti, reference: Reference): boolean {
  return reference.round > node.prunedRound && resolve(node.dag, reference) === undefined
}

/** Moves the blocks whose history is complete into the DAG. */
function acceptSuspended(node: Mysticeti): void {
  for (let hasMoved = true; hasMoved; ) {
    hasMoved = false
    for (const peer of node.host.peers) {
      const queue = node.suspended.get(peer)
      if (queue === undefined) continue
      while (queue[0]?.references.every((reference) => !isMissing(node, reference))) {
        const block = queue.shift() as Block
        if (isMissing(node, block) && isNeeded(node, block)) node.record({ kind: 'block', block })
        hasMoved = true
      }
      if (queue.length === 0) node.suspended.delete(peer)
    }
  }
}

/** An equivocator's further blocks are kept only as the history of other blocks. */
function isNeeded(node: Mysticeti, block: Block): boolean {
  if (blockBy(node.dag, block.author, block.round) === undefined) return true
  return [...node.suspended.values()].some((queue) => queue.some((other) => refersTo(other, block)))
}

// ── Fetching. ──

function fetchFrom(node: Mysticeti, peer: NodeId): void {
  const lowest = node.suspended.get(peer)?.[0]
  const wanted = lowest?.references.filter((reference) => isMissing(node, reference)) ?? []
  node.host.send(peer, { kind: 'fetch', wanted, held: heldRounds(node) })
}

export function fetchFromAll(node: Mysticeti): void {
  for (const peer of node.host.peers) fetchFrom(node, peer)
}

/** For each author, the round of its latest block here. */
function heldRounds({ dag, host, highestRound, prunedRound }: Mysticeti): number[] {
  return host.nodes.map((author) => {
    let round = Math.max(highestRound, prunedRound)
    while (round > prunedRound && blockBy(dag, author, round) === undefined) round -= 1
    return round
  })
}

/** Answers a fetch: with blocks, lowest rounds first, or with the checkpoint if they have been pruned. */
export function sendMissing(node: Mysticeti, to: NodeId, { wanted, held }: Message<'fetch'>): void {
  const { dag, host, checkpoint, prunedRound } = node
  if (held.length !== host.nodes.length || wanted.length > host.nodes.length) return
  const isPruned = maxOf(held) < prunedRound || wanted.some(({ round }) => round <= prunedRound)
  if (isPruned && checkpoint !== undefined) {
    host.send(to, { kind: 'snapshot', checkpoint })
    return
  }
  // Blocks after the wanted ones are probably still on their way from their authors.
  const lastRound = wanted.length > 0 ? maxOf(wanted.map(({ round }) => round)) : node.highestRound
  const isHeld = (block: Block) => block.round <= (held[block.author] as number)
  const blocks: Block[] = []
  let bytes = 0
  const add = (block: Block | undefined) => {
    if (block === undefined || bytes >= maxReplyBytes || !insertSorted(blocks, block)) return
    bytes += Block.size(block)
  }
  // `held` hides an equivocator's further blocks, so those are found by their references.
  for (const reference of wanted) add(resolve(dag, reference))
  let round = Math.max(prunedRound, minOf(held))
  let rounds = 0
  const end = Math.min(lastRound, node.highestRound)
  while (round < end && rounds < node.parameters.maxRoundsPerReply) {
    round += 1
    const missing = blocksOf(dag, round).filter((block) => !isHeld(block))
    missing.forEach(add)
    if (missing.length > 0) rounds += 1
  }
  const hasMore = round < end || bytes >= maxReplyBytes
  if (blocks.length > 0) host.send(to, { kind: 'blocks', blocks, hasMore })
}

export function onSnapshot(
  node: Mysticeti,
  from: NodeId,
  { checkpoint }: Message<'snapshot'>,
): void {
  const { position } = checkpoint
  if (position <= (node.checkpoint?.position ?? 0) || !isStable(node, checkpoint)) return
  if (position > node.decidedRound) {
    installCheckpoint(node, checkpoint, position)
    node.resumeAt(checkpoint)
  } else node.record({ kind: 'checkpoint', checkpoint })
  acceptSuspended(node)
  fetchFrom(node, from)
}

// ── Retransmission. ──

/** The timer runs while this node waits for anything. Progress does not reset it, so no peer can postpone it. */
export function updateFetchTimer(node: Mysticeti): void {
  if (node.roundAtFetchTimer !== undefined || !(node.suspended.size > 0 || node.isActive)) return
  node.roundAtFetchTimer = node.round
  node.host.setTimer('fetch', micros(node.parameters.fetchTimeoutMs))
}

export function onFetchTimeout(node: Mysticeti): void {
  const isStuck = node.roundAtFetchTimer === node.round && node.isActive && !node.hasEntered
  node.roundAtFetchTimer = undefined
  // A checkpoint may have pruned what the suspended blocks were waiting for.
  acceptSuspended(node)
  // Either this node's latest block was lost, or those of its peers.
  const own = isStuck ? blockBy(node.dag, node.host.self, node.ownRound) : undefined
  if (own !== undefined) node.sendBlock(own)
  for (const peer of node.host.peers) if (isStuck || node.suspended.has(peer)) fetchFrom(node, peer)
}
