import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId, SlotsBlock, SlotsPosition } from '@quorate/protocol-api'
import type { Tone } from '../../ui/period-tone.ts'
import { tonesOfHeads } from '../head-tones.ts'
import { itemsAt } from '../picture-at.ts'
import { isByzantineAt } from '../playback.ts'

/** A block as the chosen node sees it. */
export interface BlockAt extends SlotsBlock {
  /** `unseen`: another correct node has it. `hidden`: only Byzantine nodes have it. */
  readonly state: 'final' | 'chain' | 'fork' | 'unseen' | 'hidden'
  readonly name: string
  /** The nearest ancestor that is shown. Undefined if the block's branch starts out of view. */
  readonly from: string | undefined
  readonly column: number
  readonly row: number
  /** The correct nodes whose head it is. */
  readonly headOf: readonly NodeId[]
}

export interface SlotsAt {
  readonly position: SlotsPosition
  /** The slot of each column, ending in the current one. Slots without a block are left out, and old slots are folded. */
  readonly slots: readonly number[]
  readonly blocks: readonly BlockAt[]
  readonly rows: number
}

/** The position of each node that has started. */
export function positionsAt(recording: Recording, micros: Micros): Map<NodeId, SlotsPosition> {
  const positions = new Map<NodeId, SlotsPosition>()
  for (let node = 0; node < recording.nodes; node++) {
    const position = itemsAt(recording, 'slots', node, micros).find(
      (item) => item.kind === 'position',
    )
    if (position) positions.set(node, position)
  }
  return positions
}

export function blockNameOf({ family }: Recording, key: string): string {
  return family.picture?.blockNames?.[key] ?? key.slice(-4)
}

/** The colour of each node's head, by the block's key. */
export function headTonesAt(recording: Recording, micros: Micros): Map<string, Tone> {
  const heights = new Map<string, number>()
  for (const [node, { head }] of positionsAt(recording, micros)) {
    const block = itemsAt(recording, 'slots', node, micros).find(({ key }) => key === head)
    heights.set(head, block?.kind === 'block' ? block.height : 0)
  }
  const heads = [...heights].map(([key, height]) => ({ height, name: blockNameOf(recording, key) }))
  const tones = tonesOfHeads(recording, micros, heads)
  return new Map([...heights.keys()].map((key, index) => [key, tones[index] as Tone]))
}

/**
 * The block tree, laid out for one node: every head, the bases of their forks, and as many of the latest blocks as fit
 * into the columns. Undefined if that node has not started.
 */
export function slotsAt(
  recording: Recording,
  micros: Micros,
  viewer: NodeId,
  columns: number,
): SlotsAt | undefined {
  const positions = positionsAt(recording, micros)
  const position = positions.get(viewer)
  if (!position) return undefined
  const known = knownBlocks(recording, micros, viewer)
  const onChain = chainOf(position.head, known)
  const { live, landmarks } = branchesOf([position, ...positions.values()], known)
  const chosen = new Set([position.slot, ...landmarks])
  const latest = [...known.values()].map(({ block }) => block.slot).sort((a, b) => b - a)
  for (const slot of latest) if (chosen.size < columns) chosen.add(slot)
  const slots = [...chosen].sort((a, b) => a - b)
  const foldedSlot = latest.find((slot) => !chosen.has(slot)) ?? -1
  const isShown = (key: string) => {
    const slot = known.get(key)?.block.slot ?? -1
    return chosen.has(slot) && (live.has(key) || slot > foldedSlot)
  }
  const shown = [...known.values()]
    .filter(({ block }) => isShown(block.key))
    .sort((a, b) => a.block.slot - b.block.slot || a.block.height - b.block.height)
  const rows = new Rows()
  const blocks = shown.map(({ block, seenBy }): BlockAt => {
    const isOwn = onChain.has(block.key)
    const column = slots.indexOf(block.slot)
    const heads = [...positions].filter(([, { head }]) => head === block.key).map(([node]) => node)
    // A stale branch may start at a folded block, so only a head's branch is linked across a fold.
    const ancestors = live.has(block.key) ? [...chainOf(block.parent, known)] : [block.parent ?? '']
    const from = ancestors.find(isShown)
    return {
      ...block,
      name: blockNameOf(recording, block.key),
      from,
      state: isOwn ? (block.slot <= position.finalised.slot ? 'final' : 'chain') : seenBy,
      column,
      row: rows.place({ ...block, parent: from }, column, isOwn),
      headOf: heads.filter((node) => !isByzantineAt(recording, node, micros)),
    }
  })
  return { position, slots, blocks, rows: rows.count }
}

/** The blocks of the nodes' chains, and the slots of their heads and of the blocks at which the chains part. */
function branchesOf(positions: readonly SlotsPosition[], known: ReadonlyMap<string, Known>) {
  const live = new Set<string>()
  const landmarks = positions.flatMap(({ head }) => {
    const chain = [...chainOf(head, known)]
    const base = chain.find((key) => live.has(key)) ?? head
    for (const key of chain) live.add(key)
    return [head, base].flatMap((key) => known.get(key)?.block.slot ?? [])
  })
  return { live, landmarks }
}

interface Known {
  readonly block: SlotsBlock
  readonly seenBy: 'fork' | 'unseen' | 'hidden'
}

/** Every block that a node has listed so far, so that a branch stays visible after the nodes have left it. */
export function knownBlocks(
  recording: Recording,
  micros: Micros,
  viewer: NodeId,
): Map<string, Known> {
  const known = new Map<string, Known>()
  const nodes = Array.from({ length: recording.nodes }, (_, node) => node)
  const seenByOf = (node: NodeId) =>
    node === viewer ? 'fork' : isByzantineAt(recording, node, micros) ? 'hidden' : 'unseen'
  // Later nodes overwrite earlier ones.
  for (const seenBy of ['hidden', 'unseen', 'fork'] as const) {
    for (const node of nodes.filter((one) => seenByOf(one) === seenBy)) {
      for (const { atMicros, key, item } of recording.family.picture?.changes[node] ?? []) {
        if (atMicros > micros) break
        if (item === undefined || !('parent' in item && 'height' in item && 'slot' in item))
          continue
        const { weight: _, boost: __, ...unweighed } = item
        known.set(key, { block: node === viewer ? item : unweighed, seenBy })
      }
    }
  }
  return known
}

/** The ids of a block and its known ancestors. */
export function chainOf(head: string | undefined, known: ReadonlyMap<string, Known>): Set<string> {
  const chain = new Set<string>()
  for (let id = head; id; id = known.get(id)?.block.parent) chain.add(id)
  return chain
}

/** Row 0 has the viewer's chain. Another block continues its parent's row, or takes the first that is free. */
class Rows {
  /** The last block in each row. */
  readonly #ends = [{ key: '', column: 0 }]
  readonly #columns = new Map<string, number>()

  get count(): number {
    return this.#ends.length
  }

  place({ key, parent }: SlotsBlock, column: number, isOwn: boolean): number {
    this.#columns.set(key, column)
    if (isOwn) return 0
    const from = this.#columns.get(parent ?? '') ?? -1
    let row = this.#ends.findIndex((end, i) => i > 0 && end.key === parent)
    if (row < 0) row = this.#ends.findIndex((end, i) => i > 0 && end.column < from)
    if (row < 0) row = this.#ends.length
    this.#ends[row] = { key, column }
    return row
  }
}
