import { type Host, microsPerMillisecond, type NodeId } from '@quorate/protocol-api'
import type { ChainNode } from '@quorate/protocols/chains/chain-node'
import { type ChainMessage, type NodeBlock, type SealedBlock, sealedOf } from './messages.ts'
import type { Rules } from './rules.ts'

// How blocks and transactions travel. A node keeps no orphans: if a block does not connect, the node fetches
// it again with its ancestors, oldest first. So a peer cannot make it store anything that is not valid.

/** What relaying needs of a node. */
interface RelayNode extends ChainNode {
  readonly host: Host<ChainMessage, never, 'repeat head'>
  readonly rules: Rules
  readonly blocks: ReadonlyMap<string, SealedBlock>
  readonly headId: string
  readonly head: NodeBlock
  requested: string
  linked(id: string): NodeBlock
  connects(block: SealedBlock): boolean
  accept(block: SealedBlock, from: NodeId): boolean
  admit(transaction: Uint8Array): void
  broadcast(message: ChainMessage): void
}

/** How much of a chain one answer has, besides the uncles that it cites. */
const maxFetchedBlocks = 64
const maxFetchedTransactions = 4_096

export function publish(node: RelayNode, blocks: SealedBlock[]): void {
  if (reachesAll(node)) node.broadcast({ kind: 'publish', blocks })
  else for (const { id } of blocks) node.broadcast({ kind: 'announce', id })
}

export function repeatHead(node: RelayNode): void {
  if (node.headId !== '') node.broadcast({ kind: 'head', id: node.headId })
  node.host.setTimer('repeat head', node.rules.intervalMs * microsPerMillisecond)
}

export function onMessage(node: RelayNode, from: NodeId, message: ChainMessage): void {
  switch (message.kind) {
    case 'publish':
      for (const block of message.blocks) {
        if (!node.connects(block)) fetch(node, from, block.id)
        else if (!node.blockOf(block.id)) node.accept(block, from)
      }
      return
    case 'announce':
      if (node.blockOf(message.id) || node.requested === message.id) return
      node.requested = message.id
      return fetch(node, from, message.id)
    case 'head':
      return onHead(node, from, message.id)
    case 'fetch':
      return onFetch(node, from, message.id, message.known)
    case 'fetched':
      return onFetched(node, from, message.id, message.blocks)
    case 'transaction': {
      const before = node.mempool.size
      node.admit(message.transaction)
      if (node.mempool.size > before && !reachesAll(node)) sendToOthers(node, from, message)
    }
  }
}

function onHead(node: RelayNode, from: NodeId, id: string): void {
  const height = node.blockOf(id)?.height
  if (height === undefined) fetch(node, from, id)
  // A peer that is only one block behind has probably been sent that block.
  else if (height + 1 < node.head.height) node.host.send(from, { kind: 'head', id: node.headId })
}

/** @param progress the last block of the previous answer, which need not be on this node's chain */
function fetch(node: RelayNode, from: NodeId, id: string, progress?: string): void {
  const known = progress === undefined ? [] : [progress]
  const { activeChain } = node
  for (let back = 1; back < activeChain.length; back *= 2)
    known.push(activeChain.at(-back) as string)
  node.host.send(from, { kind: 'fetch', id, known })
}

function onFetch(node: RelayNode, from: NodeId, id: string, known: readonly string[]): void {
  if (!node.blocks.has(id)) return
  const wanted = node.linked(id)
  const shared = known.find((one) => node.blocks.has(one) && node.linked(one).leadsTo(wanted))
  const base = shared === undefined ? wanted.ancestor(wanted.height) : node.linked(shared)
  const blocks = new Set<SealedBlock>()
  let transactions = 0
  const add = (block: NodeBlock) => {
    const sealed = sealedOf(block)
    if (blocks.has(sealed) || block.leadsTo(base)) return
    for (const needed of [block.parent, ...block.uncles]) add(needed)
    blocks.add(sealed)
    transactions += sealed.transactions.length
  }
  const count = Math.min(wanted.height - base.height, maxFetchedBlocks)
  for (let i = 1; i <= count && transactions < maxFetchedTransactions; i += 1)
    add(wanted.ancestor(wanted.height - base.height - i))
  node.host.send(from, { kind: 'fetched', id, blocks: [...blocks] })
}

function onFetched(node: RelayNode, from: NodeId, id: string, blocks: readonly SealedBlock[]) {
  if (node.blockOf(id)) return
  for (const block of blocks) if (!node.blockOf(block.id) && !node.accept(block, from)) return
  const last = blocks.at(-1)
  if (node.blockOf(id)) sendToOthers(node, from, { kind: 'announce', id })
  else if (last) fetch(node, from, id, last.id)
}

function reachesAll({ host }: RelayNode): boolean {
  return host.peers.length === host.nodes.length - 1
}

function sendToOthers({ host }: RelayNode, from: NodeId, message: ChainMessage): void {
  for (const peer of host.peers) if (peer !== from) host.send(peer, message)
}
