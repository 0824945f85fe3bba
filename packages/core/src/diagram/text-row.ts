import type { Arrow, Mark } from './message-diagram.ts'
import type { Glyphs } from './text-glyphs.ts'

/** The columns of the lanes, from where lanes begin. */
export interface LaneColumns {
  readonly lanes: number
  /** From lane to lane. */
  readonly laneWidth: number
}

function columnOf(lane: number, { laneWidth }: LaneColumns): number {
  return lane * laneWidth + Math.floor((laneWidth - 1) / 2)
}

/** A row that contains only the lanes. */
export function laneRow(
  columns: LaneColumns,
  glyphs: Glyphs,
  isDown: (lane: number) => boolean,
): string[] {
  const row = new Array<string>(columns.lanes * columns.laneWidth).fill(' ')
  for (let lane = 0; lane < columns.lanes; lane += 1) {
    row[columnOf(lane, columns)] = isDown(lane) ? glyphs.downLane : glyphs.lane
  }
  return row
}

/** Draws a message that ends in this row, from its sender's lane to where it ends. */
export function drawArrow(row: string[], arrow: Arrow, columns: LaneColumns, glyphs: Glyphs): void {
  const from = columnOf(arrow.fromLane, columns)
  const to = columnOf(arrow.toLane, columns)
  if (from === to) {
    row[to] = glyphs.toItself
    return
  }
  const right = to > from
  const step = right ? 1 : -1
  // A lost message ends half-way to the next lane: it reaches nobody.
  const lost = arrow.fate === 'lost'
  const end = lost ? from + step * Math.max(2, columns.laneWidth >> 1) : to
  for (let at = from + step; at !== end; at += step) {
    const isLane = at % columns.laneWidth === columnOf(0, columns)
    row[at] = isLane ? glyphs.crossing : arrow.copy ? glyphs.copyLine : glyphs.line
  }
  row[from] = right ? glyphs.tailRight : glyphs.tailLeft
  row[end] = lost ? glyphs.lost : right ? glyphs.headRight : glyphs.headLeft
  if (!lost) writeLabel(row, arrow.label, right ? to - columns.laneWidth : to, columns)
}

/** Writes a label between a lane and the next, if it has room there. */
function writeLabel(row: string[], label: string, lane: number, { laneWidth }: LaneColumns): void {
  const room = laneWidth - 1
  if (label.length > room - 3) return
  const start = lane + 1 + Math.ceil((room - label.length) / 2)
  for (const [i, character] of [...label].entries()) row[start + i] = character
}

/** Draws each mark on its lane or, if that column is taken, next to it. */
export function drawMarks(
  row: string[],
  marks: readonly Mark[],
  columns: LaneColumns,
  glyphs: Glyphs,
): void {
  for (const { lane, kind } of marks) {
    const at = columnOf(lane, columns)
    const taken = row[at] !== glyphs.lane && row[at] !== glyphs.downLane
    if (!taken) row[at] = glyphs.marks[kind]
    else {
      const free = [at + 1, at - 1, at + 2, at - 2].find((column) => row[column] === ' ')
      row[free ?? at] = glyphs.marks[kind]
    }
  }
}
