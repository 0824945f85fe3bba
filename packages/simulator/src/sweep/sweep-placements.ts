import { placementText } from '../run/placement-text.ts'
import type { SweepReport } from '../sweep-rows/index.ts'

/** Where the nodes are: one row if all points agree, and else one for each point with several regions. */
export function placementRows({ points }: SweepReport): [label: string, nodes: string][] {
  const rows = points.flatMap(({ label, placement }): [string, string][] =>
    placement === undefined ? [] : [[label, placement ? placementText(placement) : drawnText]],
  )
  const [, first] = rows[0] ?? []
  const isCommon = rows.length === points.length && rows.every(([, text]) => text === first)
  return first !== undefined && isCommon ? [['all runs', first]] : rows
}

const drawnText = 'drawn by each seed; quorate run shows them for one seed'
