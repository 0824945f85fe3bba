import { maxOf, minOf } from '@quorate/primitives/long-lists'
import type { BlockAt, ChainAt } from './chain-at.ts'

/** The sizes of a drawing, in pixels. */
export interface TreeSizes {
  /** The room that there is for the columns. */
  readonly width: number
  readonly columnWidth: number
  /** The extra room between two columns whose heights are not consecutive. */
  readonly foldWidth: number
}

/** A block that is drawn. */
export interface PlacedBlock {
  readonly block: BlockAt
  /** 0 for the chain. */
  readonly row: number
  /** The nearest ancestor that is drawn. Undefined if the block's branch starts out of view. */
  readonly from: PlacedBlock | undefined
  /** The ancestors between this block and `from`, or else the base of its branch. They are not drawn. */
  readonly folded: readonly BlockAt[]
  /** If it is the last block that is drawn of a stale branch: the rest of that branch. */
  readonly foldedAfter: readonly BlockAt[]
}

export interface TreeLayout {
  /** The left edge of the column of each height that is drawn, lowest height first. */
  readonly lefts: ReadonlyMap<number, number>
  readonly blocks: readonly PlacedBlock[]
  /** The wanted blocks that are neither drawn nor in a fold. */
  readonly outOfView: readonly BlockAt[]
  readonly rows: number
  /** It exceeds the room only if the heads and the bases of their forks alone need more. */
  readonly width: number
}

/** An abandoned branch stays in view, if there is room, until this many blocks have been found after its last. */
const maxAbandonedAge = 20

/**
 * Lays out the tree with one column for each height that it shows. It always shows every head and the base of every fork
 * between heads. The remaining room goes to the wanted blocks, then to the latest abandoned branch, and then to the latest
 * blocks. The other heights are folded.
 * @param wanted the most important block first
 */
export function treeLayoutOf(
  at: ChainAt,
  sizes: TreeSizes,
  wanted: readonly BlockAt[] = [],
): TreeLayout {
  const tree = new Tree(at)
  const heads = [...at.heads, ...at.works.map(({ on }) => on)]
  const live = tree.branchesOf(heads)
  const highest = maxOf(at.blocks.map(({ height }) => height))
  const heights = new Set(tree.landmarksOf(heads))
  const addIfRoom = (more: readonly number[]) => {
    const fits = widthOf(leftsOf([...heights, ...more], sizes), sizes) <= sizes.width
    if (fits) for (const height of more) heights.add(height)
    return fits
  }
  // A block off the chain goes first, because it brings the base of its branch into view, and with it the fork.
  const isOnChain = ({ state }: BlockAt) => Number(state === 'chain')
  for (const block of wanted.toSorted((one, other) => isOnChain(one) - isOnChain(other)))
    addIfRoom(tree.landmarksOf([at.tip, block]))
  const abandoned = tree.lastAbandoned()
  if (abandoned) addIfRoom(tree.landmarksOf([abandoned, at.tip]))
  const lowest = minOf(at.blocks.map(({ height }) => height))
  for (let height = highest; height >= lowest && addIfRoom([height]); height -= 1);
  const lefts = leftsOf([...heights], sizes)
  const blocks = placed(tree, lefts, live)
  const rows = 1 + maxOf(blocks.map(({ row }) => row))
  const inView = new Set(
    blocks.flatMap(({ block, folded, foldedAfter }) => [block, ...folded, ...foldedAfter]),
  )
  const outOfView = wanted.filter((block) => !inView.has(block))
  return { lefts, blocks, outOfView, rows, width: widthOf(lefts, sizes) }
}

function leftsOf(heights: readonly number[], sizes: TreeSizes): Map<number, number> {
  const lefts = new Map<number, number>()
  let left = 0
  for (const height of [...new Set(heights)].sort((one, other) => one - other)) {
    if (lefts.size > 0) left += sizes.columnWidth + (lefts.has(height - 1) ? 0 : sizes.foldWidth)
    lefts.set(height, left)
  }
  return lefts
}

function widthOf(lefts: ReadonlyMap<number, number>, { columnWidth }: TreeSizes): number {
  return maxOf([...lefts.values()]) + columnWidth
}

class Tree {
  readonly blocks: readonly BlockAt[]
  readonly #byIndex: ReadonlyMap<number, BlockAt>

  constructor({ blocks }: ChainAt) {
    this.blocks = blocks
    this.#byIndex = new Map(blocks.map((block) => [block.index, block]))
  }

  parentOf({ parent }: BlockAt): BlockAt | undefined {
    return parent === undefined ? undefined : this.#byIndex.get(parent)
  }

  /** The ancestors of a block that are higher than `ancestor`. */
  between(block: BlockAt, ancestor: BlockAt): BlockAt[] {
    const blocks: BlockAt[] = []
    for (
      let one = this.parentOf(block);
      one && one.height > ancestor.height;
      one = this.parentOf(one)
    )
      blocks.push(one)
    return blocks
  }

  descendantsOf(block: BlockAt): BlockAt[] {
    const branch = new Set([block.index])
    // A block comes after its parent.
    return this.blocks.filter(
      ({ index, parent }) => parent !== undefined && branch.has(parent) && branch.add(index),
    )
  }

  /** The indexes of these blocks and their ancestors. */
  branchesOf(tips: readonly BlockAt[]): Set<number> {
    const branches = new Set<number>()
    for (const tip of tips) this.#addBranch(tip, branches)
    return branches
  }

  /** The heights of these tips, and of the blocks at which their branches part. */
  landmarksOf(tips: readonly BlockAt[]): number[] {
    const branches = new Set<number>()
    return tips.flatMap((tip) => [tip.height, this.#addBranch(tip, branches)?.height ?? tip.height])
  }

  /** The end of the latest stale branch that has several blocks, if it is recent. */
  lastAbandoned(): BlockAt | undefined {
    return this.blocks
      .slice(-maxAbandonedAge)
      .findLast((block) => block.state === 'stale' && this.parentOf(block)?.state === 'stale')
  }

  /** @returns the first block of the branch that was there already */
  #addBranch(tip: BlockAt, branches: Set<number>): BlockAt | undefined {
    let block: BlockAt | undefined = tip
    for (; block && !branches.has(block.index); block = this.parentOf(block))
      branches.add(block.index)
    return block
  }
}

/** Places one branch after the other, each in the first row below its base that has room for all of it. */
function placed(
  tree: Tree,
  lefts: ReadonlyMap<number, number>,
  live: ReadonlySet<number>,
): PlacedBlock[] {
  const rank = ({ state, index }: BlockAt) => (state === 'chain' ? 0 : live.has(index) ? 1 : 2)
  const shown = tree.blocks
    .filter(({ height }) => lefts.has(height))
    .sort((one, other) => rank(one) - rank(other) || other.height - one.height)
  const done = new Map<number, PlacedBlock>()
  const visited = new Set<number>()
  const spans: { readonly row: number; readonly from: number; readonly to: number }[] = []
  for (const tip of shown) {
    if (done.has(tip.index)) continue
    const branch: BlockAt[] = []
    let base: BlockAt | undefined = tip
    for (; base && !visited.has(base.index); base = tree.parentOf(base)) {
      visited.add(base.index)
      if (lefts.has(base.height)) branch.unshift(base)
    }
    // If the base is folded, a link to an earlier block would show a fork in the wrong place.
    let from = base && done.get(base.index)
    const rest = tip.state === 'chain' ? [] : tree.descendantsOf(tip)
    const nextColumn = [...lefts.keys()].find((height) => height > tip.height) ?? tip.height
    const span = {
      from: (from?.block ?? (branch[0] as BlockAt)).height + (from ? 1 : 0),
      // A block in the next column would seem to continue the branch.
      to: rest.length > 0 ? nextColumn : tip.height,
    }
    const isTaken = (row: number) =>
      spans.some((one) => one.row === row && one.from <= span.to + 1 && span.from <= one.to + 1)
    let row = tip.state === 'chain' ? 0 : 1 + (from?.row ?? 0)
    while (isTaken(row)) row += 1
    spans.push({ row, ...span })
    for (const block of branch) {
      // Before the first column there is no room for a fold, and every branch starts out of view.
      const start = from?.block ?? (lefts.get(block.height) ? base : undefined)
      const folded = start ? tree.between(block, start) : []
      from = { block, row, from, folded, foldedAfter: block === tip ? rest : [] }
      done.set(block.index, from)
    }
  }
  return [...done.values()].sort((one, other) => one.block.index - other.block.index)
}
