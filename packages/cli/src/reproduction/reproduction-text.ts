import { styleText } from 'node:util'
import type { Row } from '@quorate/comparison/published-results/reproduction'
import {
  figure,
  isCompared,
  type Reproduced,
  tally,
} from '@quorate/comparison/reproduce/reproduced'
import { columnWidths } from '@quorate/primitives/column-widths'
import { formatInteger, wallTime } from '@quorate/primitives/quantity'
import { labelled, wrapped } from '@quorate/reports/output/text-layout'
import { shortNumber } from '@quorate/reports/pages/number-text'

/** All results, theirs beside ours, for a person to read. */
export function reproductionText(
  results: readonly Reproduced[],
  wallSeconds: number,
  columns: number,
): string {
  const blocks = results.map(({ reproduction: { name, title, source }, rows }) =>
    [
      `${styleText('bold', title)}  ${name}`,
      ...wrapped(source, columns),
      ...figureTable(rows, columns),
    ].join('\n'),
  )
  return `${blocks.join('\n\n')}\n\n${summary(results, wallSeconds)}\n`
}

/** Names and tolerances are never made narrower than this, whatever the terminal. */
const narrowestName = 20
const narrowestTolerance = 18

/**
 * A table whose columns are as wide as their content. If that is too wide, names and tolerances are
 * wrapped.
 */
function figureTable(rows: readonly Row[], columns: number): string[] {
  const cells = [['', 'theirs', 'ours', '', 'tolerance'], ...rows.map(cellsOf)]
  const [nameWidth = 0, theirs = 0, ours = 0, error = 0] = columnWidths(cells)
  const between = 6 + theirs + 2 + ours + (error === 0 ? 0 : error + 1) + 2
  const room = columns - between - narrowestTolerance
  const name = Math.min(nameWidth, Math.max(narrowestName, room))
  const last = Math.max(narrowestTolerance, columns - between - name)
  const linesOf = (line: readonly string[], mark: string) => {
    const names = wrapped(line[0] ?? '', name)
    const tolerances = wrapped(line[4] ?? '', last)
    const figures = `${line[1]?.padStart(theirs)}  ${line[2]?.padStart(ours)}`
    const errors = error === 0 ? '' : ` ${line[3]?.padEnd(error)}`
    return Array.from({ length: Math.max(names.length, tolerances.length) }, (_, i) => {
      const start = `  ${i === 0 ? mark : ' '} ${(names[i] ?? '').padEnd(name)}  `
      const middle = i === 0 ? figures + errors : ''.padEnd(figures.length + errors.length)
      return `${start}${middle}  ${tolerances[i] ?? ''}`.trimEnd()
    })
  }
  const [head = [], ...lines] = cells
  return [
    ...linesOf(head, ' '),
    ...rows.flatMap((row, i) => [
      ...linesOf(lines[i] ?? [], markOf(row)),
      ...(row.agrees || row.finding === undefined ? [] : [labelled('', 6, row.finding, columns)]),
    ]),
  ]
}

/** Name, theirs, ours, its error, and the tolerance. */
function cellsOf({ name, theirs, ours, standardError, tolerance, runs }: Row): string[] {
  const error = standardError === undefined ? '' : `± ${shortNumber(standardError)}`
  const sample = runs > 1 ? `, ${formatInteger(runs)} runs` : ''
  return [name, figure(theirs), figure(ours), error, tolerance + sample]
}

/** ✓ agrees, ≠ differs for a known reason, × differs; a space if nothing was published. */
function markOf(row: Row): string {
  if (!isCompared(row)) return ' '
  if (row.agrees) return '✓'
  return row.finding === undefined ? '×' : '≠'
}

export function summary(results: readonly Reproduced[], wallSeconds: number): string {
  const { compared, agreeing, explained, different } = tally(results)
  const findings = explained === 0 ? '' : `, ${differing(explained)} for a known reason`
  return `${agreeing} of ${compared} published figures agree${findings}, ${differing(different)}; ${wallTime(wallSeconds)}`
}

function differing(count: number): string {
  return `${count} ${count === 1 ? 'differs' : 'differ'}`
}
