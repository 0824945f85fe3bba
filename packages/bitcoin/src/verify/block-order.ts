import type { Identifier } from '@quorate/bitcoin-rules'
import type { StoredBlock } from './stored-blocks.ts'

export interface OrderedBlocks {
  /** The longest branch that the first block of the file is on, or leads to. */
  readonly chain: readonly StoredBlock[]
  /** All other blocks, in file order: stale ones, and those whose parents are in other files. */
  readonly others: readonly StoredBlock[]
}

/** Sorts blocks into chain order. Bitcoin Core writes them in order of arrival. */
export function inOrderOfChain(blocks: readonly StoredBlock[]): OrderedBlocks {
  const byId = new Map(blocks.map((block) => [block.header.id, block]))
  const children = new Map<Identifier, StoredBlock[]>()
  for (const block of blocks) {
    const siblings = children.get(block.header.previous)
    if (siblings === undefined) children.set(block.header.previous, [block])
    else siblings.push(block)
  }
  let root = blocks[0] as StoredBlock
  for (let parent: StoredBlock | undefined = root; parent !== undefined; ) {
    root = parent
    parent = byId.get(root.header.previous)
  }
  // Level by level: the first block of the last level ends the longest branch.
  let end = root
  for (let level = [root]; level.length > 0; ) {
    end = level[0] as StoredBlock
    level = level.flatMap(({ header }) => children.get(header.id) ?? [])
  }
  const chain = [end]
  for (let at = end; at !== root; chain.push(at)) at = byId.get(at.header.previous) as StoredBlock
  const onChain = new Set(chain)
  return { chain: chain.reverse(), others: blocks.filter((block) => !onChain.has(block)) }
}
