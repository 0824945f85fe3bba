import type { ProcessHost } from '../host/process-host.ts'

/** The blocks of a node's active chain at these heights. A height without a known block is left out. */
export function blocksAt(
  { protocol, node, outputs }: Pick<ProcessHost, 'protocol' | 'node' | 'outputs'>,
  heights: readonly number[],
): { id: string; height: number }[] {
  const { head } = outputs
  if (head === undefined || heights.length === 0) return []
  // The outputs lack the blocks that the node has loaded from its disk, so those come from the node's own chain. That
  // chain need not begin with the genesis block, so heights are counted down from the head.
  const chain = protocol.chainOf?.(node) ?? []
  const headIndex = chain.lastIndexOf(head.id)
  return heights.flatMap((height) => {
    if (height > head.height) return []
    const id = outputs.blockAt(height)?.id ?? chain[headIndex - (head.height - height)]
    return id === undefined ? [] : { id, height }
  })
}
