import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { Branch } from '../node/branches.ts'

export const maxSteps = 10

/** One position along the drawn tree. It is a single height, or a range of heights that is collapsed. */
interface Step {
  readonly from: number
  readonly to: number
}

/** The blocks of one branch at one step. */
interface Cell {
  /** The last of them. */
  readonly entry: BlockEntry
  readonly blocks: number
  readonly step: number
  readonly lane: number
  /** The number of lanes between it and its parent. */
  readonly turn: number
}

/**
 * The last ten heights. If `pinned` forks before them, ranges are collapsed to keep both of its ends in view.
 * @param noted heights that are not collapsed either, as long as there is room
 */
export function stepsUpTo(
  last: number,
  pinned: Branch | undefined,
  noted: readonly number[],
): Step[] {
  const heights = new Set([last])
  const fits = (height: number) => stepsOf(new Set([...heights, height])).length <= maxSteps
  if (pinned !== undefined) {
    const { fork, end } = pinned
    for (const height of [fork.height, fork.height + 1, end.height])
      heights.add(Math.min(height, last))
    for (const height of noted) if (height <= last && fits(height)) heights.add(height)
  }
  for (let height = last - 1; height >= 0 && fits(height); height -= 1) heights.add(height)
  return stepsOf(heights)
}

function stepsOf(heights: ReadonlySet<number>): Step[] {
  const sorted = [...heights].sort((one, other) => one - other)
  return sorted.flatMap((height, i) => {
    const from = (sorted[i - 1] ?? height) + 1
    const step = { from: height, to: height }
    return from < height ? [{ from, to: height - 1 }, step] : [step]
  })
}

/** Each branch takes the first lane, from its parent's on, that is free at all its steps. */
export function cellsOf(branches: readonly Branch[], steps: readonly Step[]): Cell[] {
  const cells = new Map<BlockEntry, Cell>()
  const taken = new Set<string>()
  for (const branch of branches) {
    const path = pathOf(branch, steps)
    const own = path.filter(({ entry }) => !cells.has(entry))
    const parent = path.map(({ entry }) => cells.get(entry)).findLast(Boolean)
    let lane = parent?.lane ?? 0
    while (own.some(({ step }) => taken.has(`${lane} ${step}`))) lane += 1
    for (const [i, cell] of own.entries()) {
      cells.set(cell.entry, { ...cell, lane, turn: i === 0 && parent ? lane - parent.lane : 0 })
      taken.add(`${lane} ${cell.step}`)
    }
  }
  return [...cells.values()].sort((one, other) => one.step - other.step)
}

/** A side branch that lies within one collapsed range is not drawn. */
function pathOf({ end, fork }: Branch, steps: readonly Step[]) {
  const path: Omit<Cell, 'lane' | 'turn'>[] = []
  for (const [step, { from, to }] of steps.entries()) {
    if (end.height < from) break
    const forksHere = end !== fork && from < to && fork.height >= from - 1 && fork.height < to
    if (forksHere && end.height <= to) break
    const entry = end.ancestor(Math.min(to, end.height))
    path.push({ entry, step, blocks: entry.height - (forksHere ? fork.height : from - 1) })
  }
  return path
}
