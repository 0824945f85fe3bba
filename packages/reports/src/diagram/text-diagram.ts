import { pluralize } from '@quorate/primitives/quantity'
import { addAll } from '@quorate/protocol-api'
import { describedSteps } from './described-steps.ts'
import { singleRowsOf } from './diagram-rows.ts'
import { inFlightLines, type MessageDiagram, momentWords } from './message-diagram.ts'
import { changesText, writesText } from './row-words.ts'
import { stateWords } from './state-words.ts'
import { stepsText } from './steps-text.ts'
import { headLines, type Layout, layoutOf, paragraph, rowDrawer, section } from './text-layout.ts'

/** A node's state may hold a whole log or chain. `quorate replay --to` prints it in full. */
const maxFieldLength = 400

/** Options for `textDiagram`. */
export interface TextDiagramOptions {
  /** The maximum line length, or Infinity. */
  readonly columns: number
  /** Use only ASCII characters. */
  readonly ascii?: boolean
  /**
   * Abridge the diagram to about this many lines (default: draw every step). Routine detail is removed first, and then
   * the steps that are least relevant to the violation.
   */
  readonly maxLines?: number
}

/**
 * Renders a diagram as text: a column for each lane, a row for each moment, and a description beside each row. A
 * message is drawn in the row where it is delivered or lost. The description says which fields the step changes. It
 * also says when the message was sent, unless it was sent in the previous row. The final states of the nodes follow the
 * last row.
 */
export function textDiagram(diagram: MessageDiagram, options: TextDiagramOptions): string[] {
  const layout = layoutOf(diagram, options)
  if (options.maxLines !== undefined) return abridgedText(diagram, layout, options.maxLines)
  const draw = rowDrawer(diagram, layout)
  const lines = headLines(diagram, layout)
  for (const row of singleRowsOf(diagram)) {
    const { omittedBefore } = diagram.moments[row.index] ?? {}
    if (omittedBefore !== undefined)
      addAll(lines, paragraph(`${layout.glyphs.omitted} ${omittedBefore} left out`, layout))
    const words = momentWords(diagram, row.index)
    const written = row.writes.length > 0 ? writesText(row.writes) : ''
    const changes = [changesText(row, Infinity), written].filter(Boolean).join('; ')
    addAll(lines, draw(row, changes === '' ? words : words.toSpliced(1, 0, `⇒ ${changes}`)))
  }
  addAll(lines, section('Still on the way:', inFlightLines(diagram), layout))
  addAll(lines, section('At the end:', stateWords(diagram, maxFieldLength), layout))
  if (diagram.omitted !== undefined) addAll(lines, paragraph(diagram.omitted, layout))
  return lines
}

/** The columns that the numbers, times and lanes of an abridged diagram take, roughly. */
const marginColumns = 36
/** The heads of the lanes, the notes of steps, and the last line. */
const otherLines = 8
const abridgedFieldLength = 80

function abridgedText(diagram: MessageDiagram, layout: Layout, maxLines: number): string[] {
  const { columns, glyphs } = layout
  const states = section('At the end:', stateWords(diagram, abridgedFieldLength), layout)
  const lines = Math.max(maxLines / 2, maxLines - states.length - otherLines)
  const textColumns = Math.max(marginColumns, columns - marginColumns)
  const budget = { maxLines: lines, abridgedLines: Math.floor(lines), columns: textColumns }
  const steps = describedSteps(diagram, budget)
  const shown = steps.filter(({ isFolded }) => !isFolded)
  const notes = diagram.lanes.flatMap(({ name, note }) => (note ? [`${name} is ${note}`] : []))
  const folded = steps.length - shown.length
  return [
    ...(notes.length === 0 ? [] : paragraph(notes.join('; '), layout)),
    ...stepsText(diagram.lanes, shown, columns, glyphs),
    ...states,
    ...(folded === 0 ? [] : paragraph(`Left out: ${pluralize(folded, 'other step')}.`, layout)),
  ]
}
