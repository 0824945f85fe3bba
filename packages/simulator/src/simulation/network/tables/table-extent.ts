import { endColumns } from './column-names.ts'
import { isNumber, isValue } from './latency-cell.ts'
import { plainName, type Row } from './table.ts'
import { headerAt, type TableStart } from './table-start.ts'

/** The rows that make up a table. All other lines are notes. */
export interface Extent {
  readonly header: Row | undefined
  readonly rows: readonly Row[]
}

/**
 * Separates a table from the prose around it. A doubtful line counts as a row, since an error is better than
 * a measurement that is silently dropped.
 * @param comments the comment lines, split like the rows and without their `#`
 * @throws RangeError if there is another table among the rows
 */
export function tableExtent(
  all: readonly Row[],
  comments: readonly Row[],
  start: TableStart,
  isAligned: boolean,
): Extent {
  const first = all[start.index] as Row
  const width = first.cells.length
  const hasRegion = regionTest(all.slice(start.index).filter(start.fits))
  const resemblesRow = (row: Row) => hasRegion(row) && row.cells.length <= width + 1
  let end = start.index
  for (let i = start.index + 1; i < all.length; i++) {
    const row = all[i] as Row
    const fits = start.fits(row)
    if (!fits && headerAt(all, i, isAligned)) throw secondTable(row.line, first.line)
    const isAdjacent = end === i - 1 && row.line === (all[end] as Row).line + 1
    const hasCells = isAligned ? row.cells.length === width : row.cells.length > 1
    const isSentence = /\p{L}[.:!]$/u.test(row.cells.at(-1) ?? '')
    const hasNumber = row.cells.slice(1).some(isNumber)
    const isFullRow = !isAligned && row.cells.length === width && !row.cells.some(isPhrase)
    const isDoubtful =
      resemblesRow(row) || isFullRow || (isAdjacent && hasCells) || (hasRegion(row) && hasNumber)
    if (fits || (isDoubtful && (hasNumber || !isSentence))) end = i
  }
  const above = all.slice(0, start.index)
  if (start.hasHeader) {
    const stray = above.find((row) => start.fits(row) && (!isAligned || hasRegion(row)))
    if (stray?.cells.some(isNumber)) throw secondTable(first.line, stray.line)
    return { header: first, rows: all.slice(start.index + 1, end + 1) }
  }
  const stray = above.findIndex((row) => resemblesRow(row) || (!isAligned && start.fits(row)))
  const begin = stray === -1 ? start.index : stray
  const rows = all.slice(begin, end + 1)
  return { header: headerAbove(all[begin - 1], comments, rows[0] as Row, isAligned), rows }
}

function isPhrase(cell: string): boolean {
  return cell.split(' ').length > 2
}

/** The error for a file with more than one table. */
export function secondTable(line: number, firstLine: number): RangeError {
  return new RangeError(
    `line ${line} begins a second table, after the one in line ${firstLine}: keep one table in the file`,
  )
}

/** Makes a test of whether a row begins with a name that the well-formed rows also have. */
function regionTest(wellFormed: readonly Row[]): (row: Row) => boolean {
  const namesOf = ({ cells }: Row) => cells.slice(0, 2).filter((cell) => !isValue(cell))
  const names = new Set(wellFormed.flatMap(namesOf).map(plainName))
  return (row) => namesOf(row).some((name) => names.has(plainName(name)))
}

/** A header of pairs that is a comment, has its own words for the two regions, or does not fit its rows. */
function headerAbove(
  previous: Row | undefined,
  comments: readonly Row[],
  first: Row,
  isAligned: boolean,
): Row | undefined {
  const isHeader = ({ line, cells }: Row) =>
    line < first.line && cells.length === first.cells.length && !cells.some(isNumber)
  // A header that the rows do not fit must cause an error, and not pass for a title.
  const isJustAbove = previous?.line === first.line - 1
  if (previous && (!isAligned || isJustAbove) && endColumns(previous.cells)) return previous
  // A blank line or a Markdown table's delimiter row may stand between.
  if (previous && previous.line >= first.line - 2 && isHeader(previous)) return previous
  return comments.findLast((row) => isHeader(row) && endColumns(row.cells) !== undefined)
}
