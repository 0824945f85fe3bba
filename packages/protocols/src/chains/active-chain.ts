import type { ChainBlock, ChainNode } from './chain-node.ts'
import { answerClients, onConnected, onDisconnected } from './mempool.ts'

/** Begins the active chain, at every start. Call `adopt` and `finalise` afterwards for what is on the disk. */
export function startChain(node: ChainNode, genesis: ChainBlock): void {
  node.activeChain = [genesis.id]
}

/** The last block of the active chain. */
function tipOf(node: ChainNode): string {
  return node.activeChain.at(-1) as string
}

export function isOnChain(node: ChainNode, block: Pick<ChainBlock, 'id' | 'height'>): boolean {
  return node.activeChain[block.height] === block.id
}

/** The height of the last block that this block's chain shares with the active chain. */
export function forkHeight(node: ChainNode, block: ChainBlock): number {
  return block.height - branchTo(node, block).length
}

/** Makes the active chain end in this block, and outputs `adopted` if that is a change. */
export function adopt(node: ChainNode, head: ChainBlock): void {
  if (tipOf(node) === head.id) return
  const { activeChain } = node
  const branch = branchTo(node, head)
  const dropped = activeChain.splice(head.height - branch.length + 1)
  for (const id of dropped) onDisconnected(node, node.blockOf(id) as ChainBlock)
  for (const block of branch) {
    activeChain.push(block.id)
    onConnected(node, block)
  }
  node.host.output({
    kind: 'adopted',
    tip: head.id,
    height: head.height,
    disconnected: dropped.length,
    connected: branch.map(({ id }) => id),
  })
  answerClients(node)
}

/** Outputs `finalised` for a block of the active chain, unless a block as high is final already. */
export function finalise(node: ChainNode, { id, height }: Pick<ChainBlock, 'id' | 'height'>): void {
  if (height <= node.finalisedHeight) return
  node.finalisedHeight = height
  node.host.output({ kind: 'finalised', block: id, height })
  answerClients(node)
}

/** The block and its ancestors that are not on the active chain, oldest first. */
function branchTo(node: ChainNode, head: ChainBlock): ChainBlock[] {
  const branch: ChainBlock[] = []
  for (
    let block = head;
    !isOnChain(node, block);
    block = node.blockOf(block.parent) as ChainBlock
  ) {
    branch.push(block)
  }
  return branch.reverse()
}
