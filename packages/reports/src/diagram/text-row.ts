import type { Arrow, Mark } from './message-diagram.ts'
import type { Glyphs } from './text-glyphs.ts'

/** The columns of the lanes, from where lanes begin. */
export interface LaneColumns {
  /** By lane: its column. */
  readonly positions: readonly number[]
  readonly width: number
  /** The least distance from lane to lane. */
  readonly laneWidth: number
}

/** Lanes at equal distances. */
export function evenColumns(lanes: number, laneWidth: number): LaneColumns {
  const first = Math.floor((laneWidth - 1) / 2)
  const positions = Array.from({ length: lanes }, (_, lane) => first + lane * laneWidth)
  return { positions, width: lanes * laneWidth, laneWidth }
}

function columnOf(lane: number, { positions }: LaneColumns): number {
  return positions[lane] as number
}

/** A row that contains only the lanes. */
export function laneRow(
  columns: LaneColumns,
  glyphs: Glyphs,
  isDown: (lane: number) => boolean,
): string[] {
  const row = new Array<string>(columns.width).fill(' ')
  for (const [lane, at] of columns.positions.entries())
    row[at] = isDown(lane) ? glyphs.downLane : glyphs.lane
  return row
}

/** Draws a message that ends in this row, from its sender's lane to where it ends. */
export function drawArrow(
  row: string[],
  arrow: Pick<Arrow, 'label' | 'fromLane' | 'toLane' | 'fate' | 'copy'>,
  columns: LaneColumns,
  glyphs: Glyphs,
): void {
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
    const isLane = columns.positions.includes(at)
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
  marks: readonly Pick<Mark, 'lane' | 'kind'>[],
  columns: LaneColumns,
  glyphs: Glyphs,
): void {
  const distinct = new Map(marks.map((mark) => [`${mark.lane} ${mark.kind}`, mark]))
  for (const { lane, kind } of distinct.values()) {
    const at = columnOf(lane, columns)
    const taken = row[at] !== glyphs.lane && row[at] !== glyphs.downLane
    if (!taken) row[at] = glyphs.marks[kind]
    else {
      const free = [at + 1, at - 1, at + 2, at - 2].find((column) => row[column] === ' ')
      row[free ?? at] = glyphs.marks[kind]
    }
  }
}
