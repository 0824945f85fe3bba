import { columnWidths } from '@quorate/primitives/column-widths'
import { maxOf } from '@quorate/protocol-api'
import { stepsText } from '../diagram/steps-text.ts'
import { asciiGlyphs, boxGlyphs, type Glyphs } from '../diagram/text-glyphs.ts'
import { wrappedText } from '../diagram/text-layout.ts'
import type { ExplainedEvent, ExplainedOperation, Explanation } from './explanation.ts'
import {
  foldedText,
  headings,
  intervalText,
  noFaultsText,
  operationText,
  whenText,
} from './sections.ts'

/** How an explanation is drawn as text. */
export interface ExplanationTextOptions {
  /** The maximum line length. */
  readonly columns: number
  /** Use only ASCII characters. */
  readonly ascii?: boolean
  /** Styles a heading, for a terminal. */
  readonly emphasize?: (heading: string) => string
}

const indent = '  '
/** A longer list of faults or events is cut to its end. */
const maxListed = 24
const maxBarColumns = 24

/** Draws the parts of an explanation that follow its summary, except for its command. */
export function explanationLines(
  explanation: Explanation,
  { columns, ascii, emphasize = (heading) => heading }: ExplanationTextOptions,
): string[] {
  const { operations, events, states, faults, lanes, steps, waits, finalStates } = explanation
  const glyphs = ascii ? asciiGlyphs : boxGlyphs
  const rows = (cells: readonly (readonly string[])[]) => indentedTable(cells, columns, glyphs)
  const listed = (texts: readonly string[]) => rows(texts.map((text) => [text]))
  const timed = (list: readonly ExplainedEvent[]) =>
    rows(list.map((event) => [...whenText(event), event.text]))
  const shown = steps.filter(({ isFolded }) => !isFolded)
  const folded = foldedText(explanation)
  const sections: [heading: string, lines: readonly string[]][] = [
    [headings.operations, rows(operationCells(operations, glyphs))],
    [headings.events, timed(abridged(events, 'events'))],
    [headings.states, listed(states)],
    [headings.faults, faults.length === 0 ? [] : timed(abridged(faults, 'faults'))],
    [headings.drawnStates, listed(explanation.drawnStates ?? [])],
    [
      folded === '' ? headings.steps : `${headings.steps} (${folded})`,
      shown.length === 0 ? [] : stepsText(lanes, shown, columns, glyphs),
    ],
    [headings.waits, listed(waits)],
    [headings.finalStates, waits.length > 0 ? listed(finalStates) : []],
    [headings.remarks, explanation.remarks.flatMap((remark) => listed(remark.split('\n')))],
  ]
  return sections.flatMap(([heading, lines]) => {
    if (heading !== headings.faults || faults.length > 1)
      return lines.length > 0 ? [emphasize(heading), ...lines] : []
    // A single fault shares the line of the heading.
    const [fault] = faults
    const [step, time] = fault ? whenText(fault) : []
    const when = time ? `at ${time}, ` : step ? `in step ${step}, ` : ''
    const [first = '', ...more] = wrappedText(
      glyphs.words(`${heading}: ${when}${fault?.text ?? noFaultsText(explanation)}`),
      columns - indent.length,
    )
    return [emphasize(heading) + first.slice(heading.length), ...more.map((line) => indent + line)]
  })
}

function abridged(list: readonly ExplainedEvent[], noun: string): readonly ExplainedEvent[] {
  if (list.length <= maxListed) return list
  const earlier = { text: `${list.length - maxListed} earlier ${noun}, and then:` }
  return [earlier, ...list.slice(-maxListed)]
}

/** For each operation: its client, a bar from its call to its return, and its words. */
function operationCells(operations: readonly ExplainedOperation[], glyphs: Glyphs): string[][] {
  const positions =
    1 +
    maxOf(
      operations.map((one) => one.return ?? one.call),
      0,
    )
  const scale = Math.max(1, Math.min(3, Math.floor(maxBarColumns / positions)))
  const hasBars = positions <= 2 * maxBarColumns
  return operations.map((operation) => {
    const { client, call, return: end, isWrong } = operation
    const length = ((end ?? positions) - call) * scale - 1
    const line = (end === undefined ? glyphs.copyLine : glyphs.line).repeat(length)
    const bar = `${' '.repeat(call * scale)}${glyphs.tailRight}${line}${end === undefined ? '' : glyphs.tailLeft}`
    const interval = intervalText(operation)
    const text = `${isWrong ? '× ' : ''}${operationText(operation)}${interval && `, ${interval}`}`
    return [client, hasBars ? bar : '', text]
  })
}

/** Indented rows whose cells are aligned. The last cell wraps, and a column that is empty takes no room. */
function indentedTable(
  rows: readonly (readonly string[])[],
  columns: number,
  glyphs: Glyphs,
): string[] {
  const cells = rows.map((row) => row.map((cell) => glyphs.words(cell)))
  const widths = columnWidths(cells).slice(0, -1)
  return cells.flatMap((row) => {
    const padded = widths.flatMap((width, column) => {
      const cell = row[column] ?? ''
      return width === 0 ? [] : [/^\d/.test(cell) ? cell.padStart(width) : cell.padEnd(width)]
    })
    const margin = indent + padded.map((cell) => cell + indent).join('')
    const lines = wrappedText(row.at(-1) ?? '', Math.max(columns >> 2, columns - margin.length))
    return lines.map((line, i) => ((i === 0 ? margin : ' '.repeat(margin.length)) + line).trimEnd())
  })
}
