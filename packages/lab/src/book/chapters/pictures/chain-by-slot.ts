import type { Recording } from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { isByzantineAt } from '../../../families/playback.ts'
import { type BlockAt, positionsAt, slotsAt } from '../../../families/slots/slots-at.ts'

export interface ChainBlock extends Pick<BlockAt, 'key' | 'parent' | 'slot' | 'proposer'> {
  readonly column: number
  readonly row: number
  /** The best that any correct node thinks of it. It is `stale` if it is on no correct node's chain. */
  readonly status: 'finalised' | 'justified' | 'chain' | 'stale'
}

export interface ChainBySlot {
  /** The slot of each column. */
  readonly slots: readonly number[]
  readonly slotsPerEpoch: number
  readonly blocks: readonly ChainBlock[]
}

/** The latest blocks of a proof-of-stake chain, as the correct nodes see them together. */
export function chainBySlot(recording: Recording, micros: Micros, columns: number): ChainBySlot {
  const isCorrect = (node: NodeId) => !isByzantineAt(recording, node, micros)
  const views = [...positionsAt(recording, micros).keys()]
    .filter(isCorrect)
    .flatMap((node) => slotsAt(recording, micros, node, Number.POSITIVE_INFINITY) ?? [])
  const statusOf = (key: string): ChainBlock['status'] => {
    const states = views.map(({ blocks }) => blocks.find((one) => one.key === key)?.state)
    if (states.includes('final')) return 'finalised'
    if (views.some(({ position }) => position.justified?.id === key)) return 'justified'
    return states.includes('chain') ? 'chain' : 'stale'
  }
  const all = (views[0]?.blocks ?? []).toSorted(
    (left, right) => left.slot - right.slot || (left.key < right.key ? -1 : 1),
  )
  const slots = [...new Set(all.map(({ slot }) => slot))].slice(-columns)
  const rows = rowsOf(all)
  const blocks = all.map(({ key, parent, slot, proposer }) => ({
    key,
    parent,
    slot,
    proposer,
    column: slots.indexOf(slot),
    row: rows.get(key) ?? 0,
    status: statusOf(key),
  }))
  return { slots, slotsPerEpoch: views[0]?.position.slotsPerEpoch ?? 1, blocks }
}

/** A first child continues its parent's row, and a second takes the other row. So no block moves when the nodes change branches. */
function rowsOf(blocks: readonly BlockAt[]): Map<string, number> {
  const rows = new Map<string, number>()
  const extended = new Set<string>()
  for (const { key, parent = '' } of blocks) {
    const row = rows.get(parent) ?? 0
    rows.set(key, extended.has(parent) ? 1 - row : row)
    extended.add(parent)
  }
  return rows
}
