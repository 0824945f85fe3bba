import type { Micros, NodeId } from '@quorate/core/model'
import type { RecordedBlock, RecordedChain, Recording } from '@quorate/core/recording'
import { type Tone, toneOf } from '../../page/period-tone.ts'
import { latestAt } from '../reel.ts'

/** The state of a block at one time. */
export interface BlockAt extends RecordedBlock {
  readonly place: number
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

export interface ChainAt {
  readonly blocks: readonly BlockAt[]
  /** The tip of the longest public chain. Ties go to the one that more nodes follow. */
  readonly tip: BlockAt
  readonly works: readonly Work[]
  readonly rows: number
}

/** The top `heights` levels of the tree of blocks at this time. */
export function chainAt(film: Recording, micros: Micros, heights: number): ChainAt | undefined {
  const { chain } = film.family
  if (!chain) return undefined
  const { blocks, hashShares } = chain
  const isLiar = (node: NodeId) => latestAt(film.glances[node] ?? [], micros)?.lies !== undefined
  const stands = chain.tips.map((tips) => latestAt(tips, micros))
  const tipOf = new Map<number, NodeId[]>()
  for (const [node, stand] of stands.entries()) {
    if (stand) tipOf.set(stand.tip, [...(tipOf.get(stand.tip) ?? []), node])
  }
  const honest = [...tipOf].filter(([, nodes]) => nodes.some((node) => !isLiar(node)))
  const [best] = honest.sort(
    ([one, ones], [other, others]) =>
      heightOf(blocks, other) - heightOf(blocks, one) || others.length - ones.length,
  )
  if (!best) return undefined
  const main = branchOf(blocks, best[0])
  const forks = new Set(honest.flatMap(([tip]) => [...branchOf(blocks, tip)]))
  const known = new Set([...tipOf.keys()].flatMap((tip) => [...branchOf(blocks, tip)]))
  const hidden = new Set(
    stands.flatMap((stand) =>
      stand?.minesOn === undefined ? [] : [...branchOf(blocks, stand.minesOn)],
    ),
  )
  const seen = blocks.flatMap((block, place) => (block.foundMicros <= micros ? [place] : []))
  const highest = seen.reduce((most, place) => Math.max(most, heightOf(blocks, place)), 0)
  const shown = seen.filter((place) => heightOf(blocks, place) > highest - heights)
  const stateOf = (place: number): BlockAt['state'] =>
    main.has(place)
      ? 'chain'
      : forks.has(place)
        ? 'fork'
        : hidden.has(place) && !known.has(place)
          ? 'hidden'
          : 'stale'
  const rows = rowsOf(chain, shown, main)
  const all = new Map(
    shown.map((place): [number, BlockAt] => [
      place,
      {
        ...(blocks[place] as RecordedBlock),
        place,
        state: stateOf(place),
        row: rows.get(place) ?? 0,
        tipOf: tipOf.get(place) ?? [],
        tone: toneOf(Number.parseInt(blocks[place]?.name ?? '0', 16)),
      },
    ]),
  )
  const works = new Map<number, NodeId[]>()
  for (const [node, stand] of stands.entries()) {
    const on = stand?.minesOn
    if (on !== undefined && (hashShares[node] ?? 0) > 0)
      works.set(on, [...(works.get(on) ?? []), node])
  }
  return {
    blocks: [...all.values()],
    tip: all.get(best[0]) as BlockAt,
    works: [...works]
      .flatMap(([place, miners]) => {
        const on = all.get(place)
        const share = miners.reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
        return on ? [{ on, miners, share }] : []
      })
      .sort((left, right) => right.share - left.share),
    rows: 1 + [...rows.values()].reduce((most, row) => Math.max(most, row), 0),
  }
}

function heightOf(blocks: readonly RecordedBlock[], place: number): number {
  return blocks[place]?.height ?? 0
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
  /** By row, the heights that are taken. */
  const taken: Set<number>[] = [new Set()]
  for (const place of shown) {
    if (main.has(place)) {
      rows.set(place, 0)
      continue
    }
    const { height, parent } = blocks[place] as RecordedBlock
    const before = parent === undefined ? 0 : (rows.get(parent) ?? 0)
    let row = Math.max(1, before)
    while (taken[row]?.has(height)) row += 1
    taken[row] = (taken[row] ?? new Set()).add(height)
    rows.set(place, row)
  }
  return rows
}
