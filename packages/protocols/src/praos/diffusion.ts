import type { NodeId } from '@quorate/protocol-api'
import { isOnChain } from '../chains/active-chain.ts'
import type { Block, PraosMessage } from './praos.messages.ts'
import type { Praos } from './praos.ts'

// The paper assumes that a chain that one correct node has reaches all the others. A leader sends its block to
// everyone, but messages are lost and a Byzantine leader may leave nodes out. So nodes also gossip their heights,
// and fetch a longer chain from whoever has one.

/** A node announces a new height to this many peers. */
const fanout = 8
/** A reply to `fetch` makes the chain of the node that asked longer by at most this many blocks. */
const maxBlocksAhead = 256

/** @param source the peer that sent the chain, which may have more of it */
export function announceTip(node: Praos, source?: NodeId): void {
  const { host } = node
  const { peers } = host
  const message = { kind: 'tip', height: node.head.block.height } as const
  if (peers.length <= fanout) return node.broadcast(message)
  if (source !== undefined) host.send(source, message)
  for (let i = 0; i < fanout; i++) {
    host.send(peers[Math.floor(host.random() * peers.length)] as NodeId, message)
  }
}

export function onTip(node: Praos, from: NodeId, height: number): void {
  const own = node.head.block.height
  if (height > own) fetchFrom(node, from)
  else if (height < own) node.host.send(from, { kind: 'tip', height: own })
}

/** The locator's steps double, as in Bitcoin, so a short list finds a fork of any depth. */
export function fetchFrom({ host, activeChain }: Praos, peer: NodeId): void {
  const tipHeight = activeChain.length - 1
  const locator: { id: string; height: number }[] = []
  for (let depth = 0; depth < tipHeight; depth = 2 * depth + 1) {
    const height = tipHeight - depth
    locator.push({ id: activeChain[height] as string, height })
  }
  host.send(peer, { kind: 'fetch', height: tipHeight, locator })
}

export function onFetch(
  node: Praos,
  from: NodeId,
  { height, locator }: Extract<PraosMessage, { kind: 'fetch' }>,
): void {
  if (height >= node.head.block.height) return
  const common = locator.find((block) => isOnChain(node, block))?.height ?? 0
  // The locator is at most twice as deep as the fork, and the peer would not undo more than k blocks.
  if (height - common > 2 * node.parameters.k + 1) return
  const ids = node.activeChain.slice(common + 1, height + maxBlocksAhead + 1)
  node.host.send(from, { kind: 'chain', blocks: ids.map((id) => node.blockOf(id) as Block) })
}
