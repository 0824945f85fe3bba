import type { RecordedBlock, RecordedTip, Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'
import type { Tone } from '../../ui/period-tone.ts'
import { tonesOfHeads } from '../head-tones.ts'
import { isByzantineAt, latestAt } from '../playback.ts'

/** The state of a block at one time. */
export interface BlockAt extends RecordedBlock {
  readonly index: number
  /**
   * `chain`: in the longest chain. `fork`: on a competing branch that some nodes follow. `hidden`: known
   * only to its miner. `stale`: abandoned.
   */
  readonly state: 'chain' | 'fork' | 'hidden' | 'stale'
  /** The nodes whose chain ends in it. */
  readonly tipOf: readonly NodeId[]
  /** The colour of a head, which the nodes in the ring share. Other blocks have none. */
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
}

/** The tree of blocks at this time, or only its top `heights` levels. */
export function chainAt(
  recording: Recording,
  micros: Micros,
  heights = Number.POSITIVE_INFINITY,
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
  const heads = [...new Set([...tipOf.keys(), ...minedOn])]
  const tones = tonesOfHeads(
    recording,
    micros,
    heads.map((index) => blocks[index] as RecordedBlock),
  )
  const blockAt = (index: number): BlockAt => ({
    ...(blocks[index] as RecordedBlock),
    index,
    state: stateOf(index),
    tipOf: tipOf.get(index) ?? [],
    tone: tones[heads.indexOf(index)] ?? 'none',
  })
  return {
    blocks: shown.map(blockAt),
    // A private branch may be so far ahead that the tip is not among the levels that are shown.
    tip: blockAt(best[0]),
    heads: [...tipOf.keys()].map(blockAt),
    works: worksOf(positions, hashShares, blockAt),
    privateBranches: minedOn
      .filter((index) => stateOf(index) === 'hidden')
      .map((index) => privateBranchOf(blocks, index, main, seen)),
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
  blockAt: (index: number) => BlockAt,
): Work[] {
  const works = new Map<number, NodeId[]>()
  for (const [node, position] of positions.entries()) {
    const on = position?.minesOn
    if (on !== undefined && (hashShares[node] ?? 0) > 0)
      works.set(on, [...(works.get(on) ?? []), node])
  }
  return [...works]
    .map(([index, miners]) => {
      const share = miners.reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
      return { on: blockAt(index), miners, share }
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
