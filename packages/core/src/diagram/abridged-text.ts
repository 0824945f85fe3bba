import { type Row, rowsOf } from './diagram-rows.ts'
import type { MessageDiagram } from './message-diagram.ts'
import { isEssential, isStalledRun, rankedRows } from './row-ranking.ts'
import { rowWords, type Wording } from './row-words.ts'
import { stateWords } from './state-words.ts'
import { headLines, type Layout, layoutOf, paragraph, rowDrawer, section } from './text-layout.ts'
import { legendOf } from './text-legend.ts'

/** A shorter gap shows only in the numbers of the steps, since a line for it would save little. */
const minGap = 8
/** The lengths of a field in the final states. The first with which they fit their share is used. */
const valueLengths = [200, 120, 80, 50, 30]
const shareOfStates = 1 / 4
const ample: Wording = { maxLength: 300, isDense: false }
const brief: Wording = { maxLength: 160, isDense: true }
/** The steps that are kept however few lines there are, if the violation names so many. */
const maxEssentialRows = 12

/**
 * Draws a diagram in about `maxLines` lines. It gives up narration and the labels on arrows first, then the
 * ends of long texts, and then the rows that say least about the violation.
 */
export function abridgedText(
  diagram: MessageDiagram,
  options: Parameters<typeof layoutOf>[1],
  maxLines: number,
): string[] {
  const narrated = withoutRepeats(diagram, rowsOf(diagram))
  const wide = layoutOf(diagram, options, 'labelled')
  const whole = drawn(diagram, wide, narrated, ample, maxLines)
  if (whole.length <= maxLines) return whole
  const rows = narrated.map(withoutNarration)
  const layout = layoutOf(diagram, options, 'narrow')
  const detailed = drawn(diagram, layout, rows, ample, maxLines)
  if (detailed.length <= maxLines) return detailed
  const ranked = rankedRows(diagram, rows)
  const best = (count: number) => {
    const kept = new Set(ranked.slice(0, count))
    const shown = rows.filter((row) => kept.has(row) || row === rows.at(-1))
    return drawn(diagram, layout, shown, brief, maxLines)
  }
  const minCount = Math.min(maxEssentialRows, ranked.filter(isEssential).length + 1)
  let count = Math.min(rows.length, maxLines)
  while (count > minCount && best(count).length > maxLines) count -= 1
  return best(count)
}

/** Of the rows that a stalled simulation repeats exactly, such as a client's retries, the first and the last suffice. */
function withoutRepeats(diagram: MessageDiagram, rows: readonly Row[]): readonly Row[] {
  if (!isStalledRun(diagram, rows)) return rows
  const keys = rows.map(({ lane, ended, marks, notes, changes }) =>
    JSON.stringify([
      lane,
      ended.map((one) => [one.fromLane, one.label, one.detail]),
      marks,
      notes,
      changes,
    ]),
  )
  const last = new Map(keys.map((key, position) => [key, position]))
  const first = new Map([...keys.entries()].reverse().map(([position, key]) => [key, position]))
  const kept = new Set([...first.values(), ...last.values()])
  return rows.filter((_, position) => kept.has(position))
}

/** The first row's narration says how the run begins. */
function withoutNarration(row: Row): Row {
  if (row.index === 0) return row
  return { ...row, notes: row.notes.filter(({ kind }) => kind !== 'narration') }
}

function drawn(
  diagram: MessageDiagram,
  layout: Layout,
  rows: readonly Row[],
  wording: Wording,
  maxLines: number,
): string[] {
  const draw = rowDrawer(diagram, layout)
  const words = rowWords(diagram, rows, wording)
  const gaps = gapsOf(diagram, rows)
  const unit = diagram.moments[0]?.timeMicros === undefined ? 'steps' : 'events'
  const body = rows.flatMap((row, position) => {
    const gap = gaps[position] ?? 0
    const text = `${layout.glyphs.omitted} ${gap} ${unit} left out`
    return [...(gap < minGap ? [] : paragraph(text, layout)), ...draw(row, words[position] ?? [])]
  })
  const notes = diagram.lanes.flatMap(({ name, note }) => (note ? [`${name} is ${note}`] : []))
  const left = gaps.reduce((sum, gap) => sum + gap, 0)
  const all = (diagram.moments.at(-1)?.number ?? 0) + (unit === 'events' ? 1 : 0)
  const omitted = `${left} of ${all} ${unit} are left out; the lab has them all.`
  return [
    ...(notes.length === 0 ? [] : paragraph(notes.join('; '), layout)),
    ...headLines(diagram, layout),
    ...body,
    ...stateLines(diagram, layout, maxLines * shareOfStates),
    ...(layout.laneWidth === 0 ? [] : paragraph(legendOf(rows, layout.glyphs, wording), layout)),
    ...(left === 0 ? [] : paragraph(omitted, layout)),
  ]
}

/** For each row, the number of steps between it and the row before that no row includes. */
function gapsOf({ moments }: MessageDiagram, rows: readonly Row[]): number[] {
  const numberAt = (index: number) => moments[index]?.number ?? 0
  const included = rows.flatMap((row) => row.moments.map(numberAt))
  // In a run, one moment stands for the starts of all nodes.
  const starts = (row: Row) =>
    moments[0]?.timeMicros === undefined
      ? 0
      : row.marks.filter(({ kind }) => kind === 'start').length
  return rows.map((row, position) => {
    const previous = rows[position - 1]
    const from = previous ? numberAt(previous.index) + Math.max(1, starts(previous)) : 0
    const to = numberAt(row.index)
    return Math.max(0, to - from - included.filter((one) => one >= from && one < to).length)
  })
}

function stateLines(diagram: MessageDiagram, layout: Layout, maxLines: number): string[] {
  let lines: string[] = []
  for (const length of valueLengths) {
    lines = section('At the end:', stateWords(diagram, length), layout)
    if (lines.length <= maxLines) break
  }
  return lines
}
