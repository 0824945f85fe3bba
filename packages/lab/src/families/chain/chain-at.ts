import type { Micros, NodeId } from '@quorate/core/model'
import type { RecordedBlock, RecordedChain, RecordedTip, Recording } from '@quorate/core/recording'
import { type Tone, toneOf } from '../../ui/period-tone.ts'
import { isByzantineAt, latestAt } from '../playback.ts'

/** The state of a block at one time. */
export interface BlockAt extends RecordedBlock {
  readonly index: number
  /**
   * `chain`: in the longest chain. `fork`: on a competing branch that some nodes follow. `hidden`: known
   * only to its miner. `stale`: abandoned.
   */
  readonly state: 'chain' | 'fork' | 'hidden' | 'stale'
  /** In which row it is drawn: 0 for the chain. */
  readonly row: number
  /** The nodes whose chain ends in it. */
  readonly tipOf: readonly NodeId[]
  /** Its colour, which is shared by the nodes in the ring that have it as their tip. */
  readonly tone: Tone
}

/** A group of miners that work on the same block. */
export interface Work {
  readonly on: BlockAt
  readonly miners: readonly NodeId[]
  readonly share: number
}

/** A branch whose last block is hidden. */
interface PrivateBranch {
  readonly height: number
  /** The height of the last block that it shares with the chain. */
  readonly forkHeight: number
  /** Whether only lengths tell it from the chain: since the fork, there is one difficulty and no third branch. */
  readonly isPlain: boolean
}

export interface ChainAt {
  readonly blocks: readonly BlockAt[]
  /** The tip of the longest public chain. Ties go to the one that more nodes follow. */
  readonly tip: BlockAt
  /** The nodes' heads, even those that are below the levels that are shown. */
  readonly heads: readonly BlockAt[]
  readonly works: readonly Work[]
  readonly privateBranches: readonly PrivateBranch[]
  readonly rows: number
}

/** The top `heights` levels of the tree of blocks at this time. */
export function chainAt(
  recording: Recording,
  micros: Micros,
  heights: number,
): ChainAt | undefined {
  const { chain } = recording.family
  if (!chain) return undefined
  const { blocks, hashShares } = chain
  const positions = chain.tips.map((tips) => latestAt(tips, micros))
  const tipOf = new Map<number, NodeId[]>()
  for (const [node, position] of positions.entries()) {
    if (position) tipOf.set(position.tip, [...(tipOf.get(position.tip) ?? []), node])
  }
  const honest = [...tipOf].filter(([, nodes]) =>
    nodes.some((node) => !isByzantineAt(recording, node, micros)),
  )
  const [best] = honest.sort(
    ([one, ones], [other, others]) =>
      heightOf(blocks, other) - heightOf(blocks, one) || others.length - ones.length,
  )
  if (!best) return undefined
  const main = branchOf(blocks, best[0])
  const forks = new Set(honest.flatMap(([tip]) => [...branchOf(blocks, tip)]))
  const known = new Set([...tipOf.keys()].flatMap((tip) => [...branchOf(blocks, tip)]))
  const minedOn = [...new Set(positions.flatMap((position) => position?.minesOn ?? []))]
  const hidden = new Set(minedOn.flatMap((tip) => [...branchOf(blocks, tip)]))
  const seen = blocks.flatMap((block, index) => (block.foundMicros <= micros ? [index] : []))
  const highest = seen.reduce((most, index) => Math.max(most, heightOf(blocks, index)), 0)
  const shown = seen.filter((index) => heightOf(blocks, index) > highest - heights)
  const stateOf = (index: number): BlockAt['state'] =>
    main.has(index)
      ? 'chain'
      : forks.has(index)
        ? 'fork'
        : hidden.has(index) && !known.has(index)
          ? 'hidden'
          : 'stale'
  const rows = rowsOf(chain, shown, main)
  const blockAt = (index: number): BlockAt => ({
    ...(blocks[index] as RecordedBlock),
    index,
    state: stateOf(index),
    row: rows.get(index) ?? 0,
    tipOf: tipOf.get(index) ?? [],
    tone: toneOf(Number.parseInt(blocks[index]?.name ?? '0', 16) || 1),
  })
  const all = new Map(shown.map((index) => [index, blockAt(index)]))
  return {
    blocks: [...all.values()],
    // A private branch may be so far ahead that the tip is not among the levels that are shown.
    tip: blockAt(best[0]),
    heads: [...tipOf.keys()].map(blockAt),
    works: worksOf(positions, hashShares, all),
    privateBranches: minedOn
      .filter((index) => stateOf(index) === 'hidden')
      .map((index) => privateBranchOf(blocks, index, main, seen)),
    rows: 1 + [...rows.values()].reduce((most, row) => Math.max(most, row), 0),
  }
}

/** @param seen the blocks that have been found so far */
function privateBranchOf(
  blocks: readonly RecordedBlock[],
  tip: number,
  main: ReadonlySet<number>,
  seen: readonly number[],
): PrivateBranch {
  const own = new Set([...branchOf(blocks, tip)].filter((index) => !main.has(index)))
  const { height, shownFields } = blocks[tip] as RecordedBlock
  const forkHeight = height - own.size
  const isPlain = seen
    .filter((index) => heightOf(blocks, index) > forkHeight)
    .every(
      (index) =>
        (own.has(index) || main.has(index)) &&
        blocks[index]?.shownFields?.difficulty === shownFields?.difficulty,
    )
  return { height, forkHeight, isPlain }
}

/** Groups the miners by the block that they extend, largest share first. */
function worksOf(
  positions: readonly (RecordedTip | undefined)[],
  hashShares: readonly number[],
  all: ReadonlyMap<number, BlockAt>,
): Work[] {
  const works = new Map<number, NodeId[]>()
  for (const [node, position] of positions.entries()) {
    const on = position?.minesOn
    if (on !== undefined && (hashShares[node] ?? 0) > 0)
      works.set(on, [...(works.get(on) ?? []), node])
  }
  return [...works]
    .flatMap(([index, miners]) => {
      const on = all.get(index)
      const share = miners.reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
      return on ? [{ on, miners, share }] : []
    })
    .sort((left, right) => right.share - left.share)
}

function heightOf(blocks: readonly RecordedBlock[], index: number): number {
  return blocks[index]?.height ?? 0
}

/** The indexes of a block and its ancestors. */
function branchOf(blocks: readonly RecordedBlock[], tip: number): Set<number> {
  const branch = new Set<number>()
  for (let at: number | undefined = tip; at !== undefined; at = blocks[at]?.parent) branch.add(at)
  return branch
}

/** Assigns each side branch the first row that is free. */
function rowsOf({ blocks }: RecordedChain, shown: readonly number[], main: ReadonlySet<number>) {
  const rows = new Map<number, number>()
  /** The occupied heights of each row. */
  const taken: Set<number>[] = [new Set()]
  for (const index of shown) {
    if (main.has(index)) {
      rows.set(index, 0)
      continue
    }
    const { height, parent } = blocks[index] as RecordedBlock
    const before = parent === undefined ? 0 : (rows.get(parent) ?? 0)
    let row = Math.max(1, before)
    while (taken[row]?.has(height)) row += 1
    taken[row] = (taken[row] ?? new Set()).add(height)
    rows.set(index, row)
  }
  return rows
}
