import { equalBytes, minOf, type NodeId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { restore } from './execution.ts'
import type { Block, Certificate, Message } from './hotstuff.messages.ts'
import type { HotStuff } from './hotstuff.ts'

// Block synchronisation, or catch-up (section 4.2 of the paper asks for it, and leaves it out). Only certified
// blocks are fetched: n − f nodes voted for each, so at least f + 1 correct ones hold it and all its
// ancestors, and hashes verify the blocks that they send.

/** The maximum number of blocks waiting for a parent. There is one per view, and a fetch takes a few views. */
const maxWaiting = 16

/** Fetches the block of a certificate with its ancestors, at once or after the one that is being fetched. */
export function fetchBlocks(node: HotStuff, certificate: Certificate): void {
  if (node.wanted === undefined) {
    node.wanted = certificate
    node.fetchAttempts = 0
    fetchNext(node)
  } else if (certificate.view > (node.wantedNext ?? node.wanted).view) {
    // It must not be lost: it may have been formed here, and then nobody else has it.
    node.wantedNext = certificate
  }
}

/** Requests the missing block from one of its voters, a different one each time. */
function fetchNext(node: HotStuff): void {
  const missing = missingOf(node)
  if (missing === undefined) return
  const { host } = node
  const voters = missing.votes.filter((vote) => vote.node !== host.self)
  const start = host.self + node.fetchAttempts
  const asked = voters[start % voters.length]
  if (asked !== undefined) {
    const { view, block } = missing
    host.send(asked.node, { kind: 'fetch', view, block, above: node.executed.height })
  }
  host.setTimer('fetch', micros(node.parameters.fetchTimeoutMs))
}

/** The certificate of the next block to ask for. */
function missingOf({ arriving, wanted }: HotStuff): Certificate | undefined {
  return arriving.at(-1)?.justify ?? wanted
}

export function onFetchTimeout(node: HotStuff): void {
  node.fetchAttempts += 1
  // If a higher certificate is known by now, this block may be on a dead branch, which nobody keeps.
  if (node.wanted !== undefined && node.wanted.view <= node.genericQC.view) endFetch(node)
  else fetchNext(node)
}

/** Sends the block and its ancestors, or the checkpoint (state transfer) if they have been pruned. */
export function sendBranch(
  node: HotStuff,
  to: NodeId,
  { view, block: id, above }: Message<'fetch'>,
): void {
  const { host, tree, checkpoint, parameters } = node
  const blocks: Block[] = []
  let block = tree.get(view)
  if (block !== undefined && !equalBytes(block.id, id)) return
  while (block !== undefined && block.height > above) {
    blocks.push(block)
    if (blocks.length === parameters.maxBlocksPerReply) break
    block = node.blockOf(block.justify)
  }
  if (blocks.length > 0) host.send(to, { kind: 'blocks', blocks })
  else if (checkpoint.height > above) host.send(to, { kind: 'snapshot', checkpoint })
}

export function onBlocks(node: HotStuff, { blocks }: Message<'blocks'>): void {
  for (const block of blocks) {
    const missing = missingOf(node)
    if (missing === undefined || node.holds(missing)) break
    if (!equalBytes(block.id, missing.block) || !equalBytes(node.idOf(block), block.id)) return
    node.arriving.push(block)
  }
  connect(node)
}

/** The whole state comes in one message, which suits states of some megabytes. */
export function onSnapshot(node: HotStuff, { checkpoint }: Message<'snapshot'>): void {
  if (node.wanted === undefined || checkpoint.height <= node.executed.height) return
  if (!node.isCheckpoint(checkpoint)) return
  const before = node.lastIndex
  node.record({ kind: 'checkpoint', checkpoint })
  restore(node, checkpoint)
  const index = node.lastIndex
  if (index > before) node.host.output({ kind: 'restored', index, term: checkpoint.view })
  node.arriving = node.arriving.filter(({ view }) => view > node.checkpoint.view)
  connect(node)
}

/** Accepts the branch that has arrived, if its oldest block's parent is here; asks for more otherwise. */
function connect(node: HotStuff): void {
  const { wanted } = node
  const missing = missingOf(node)
  if (wanted === undefined || missing === undefined) return
  // If the checkpoint is already past the branch, none of it is needed.
  if (wanted.view >= node.checkpoint.view) {
    if (!node.holds(missing)) return fetchNext(node)
    for (const block of node.arriving.reverse()) node.accept(block)
  }
  if (node.holds(wanted)) node.learn(wanted)
  endFetch(node)
}

/** A late proposal may be the only block that was missing. */
export function closeGap(node: HotStuff): void {
  if (node.wanted === undefined) return
  releaseWaiting(node)
  if (!node.holds(node.wanted)) return
  node.learn(node.wanted)
  endFetch(node)
}

function endFetch(node: HotStuff): void {
  node.wanted = undefined
  node.arriving = []
  node.host.cancelTimer('fetch')
  releaseWaiting(node)
  const next = node.wantedNext
  node.wantedNext = undefined
  if (next !== undefined) node.onCertificate(next)
}

/** Keeps a valid proposal until its parent is here. */
export function keepWaiting({ waiting }: HotStuff, block: Block): void {
  waiting.set(block.view, block)
  if (waiting.size > maxWaiting) waiting.delete(minOf(waiting.keys()))
}

function releaseWaiting(node: HotStuff): void {
  const { waiting } = node
  const views = [...waiting.keys()].sort((left, right) => left - right)
  for (const view of views) {
    const block = waiting.get(view) as Block
    const holdsJustified = node.holds(block.justify)
    // The others wait for a branch that was certified since, or belong to an abandoned one.
    if (holdsJustified || block.justify.view <= node.genericQC.view) waiting.delete(view)
    if (holdsJustified) node.parentArrived(block)
  }
}
