import { hasEmptyCorner, rowsByGaps, rowsByWords } from './aligned-rows.ts'
import { delimitedRows, namedSeparator } from './delimited-rows.ts'
import { isRule, markdownHeaderLines, markdownRows } from './markdown-rows.ts'
import type { Row, Table } from './table.ts'
import { secondTable, tableExtent } from './table-extent.ts'
import { type TableStart, tableStart } from './table-start.ts'

/** A way to split lines into cells. */
interface Notation {
  /** A text without this character is not in the notation. */
  readonly sign: RegExp | string
  readonly isAligned: boolean
  rowsOf(lines: readonly string[]): Row[]
}

/** The table that one notation finds in a text. */
interface Candidate {
  readonly notation: Notation
  readonly start: TableStart
  readonly wellFormedRows: number
  readonly firstLine: number
  readonly lastLine: number
}

const delimitedBy = (sign: string): Notation => ({
  sign,
  isAligned: false,
  rowsOf: (lines) => delimitedRows(lines.join('\n'), sign),
})

/** In order of preference. Commas come after tabs and semicolons, since they may be decimal signs. */
const notations: readonly Notation[] = [
  { sign: '|', isAligned: false, rowsOf: markdownRows },
  delimitedBy('\t'),
  delimitedBy(';'),
  delimitedBy(','),
  { sign: /[^\S\r\n]/, isAligned: true, rowsOf: rowsByGaps },
  { sign: /[^\S\r\n]/, isAligned: true, rowsOf: rowsByWords },
]

/** The start of a comment. A `#` that fills a cell is the name of a column. */
const commentMark = /^\s*(?:"?#+(?![#,;"]| ?\|)|\/\/|<!--)/

/**
 * Finds the table in a text that may also have comments and prose. Its notation is the one that gives the
 * most well-formed rows. Returns undefined if none gives any.
 * @throws RangeError if the text has more than one table
 */
export function findTable(text: string): (Table & Pick<TableStart, 'form'>) | undefined {
  const lines = text.split(/\r\n|\r|\n/)
  const [firstHeader = 0, secondHeader] = markdownHeaderLines(lines)
  if (secondHeader !== undefined) throw secondTable(secondHeader, firstHeader)
  const content = lines.map((line) => (commentMark.test(line) || isRule(line) ? '' : line))
  const candidates = candidatesIn(text, content)
  const [best] = candidates.toSorted((left, right) => right.wellFormedRows - left.wellFormedRows)
  if (!best) return undefined
  const { notation, start } = best
  const { isAligned } = notation
  const comments = lines.map((line) =>
    commentMark.test(line) ? line.replace(commentMark, '') : '',
  )
  // The text is split again, since keeping the rows of every candidate would take several times the memory.
  const all = withoutMargin(notation.rowsOf(content))
  const { header, rows } = tableExtent(all, notation.rowsOf(comments), start, isAligned)
  const [first, last] = [(header ?? rows[0]) as Row, rows.at(-1) as Row]
  checkOnlyTable(candidates, first.line, last.line)
  const notes = lines.flatMap((line, i) => {
    const isOutside = i + 1 < first.line || i + 1 > last.line || comments[i] !== ''
    return isOutside && line !== '' ? [{ line: i + 1, text: line.replace(/\s+/g, ' ').trim() }] : []
  })
  const needsCorner =
    isAligned && start.form === 'matrix' && hasEmptyCorner(lines, first, rows[0] as Row)
  const cornered = needsCorner ? { line: first.line, cells: ['', ...first.cells] } : header
  return { form: start.form, header: cornered, rows, notes, isAligned }
}

/** @param content the lines of the text, with comments and rules left empty */
function candidatesIn(text: string, content: readonly string[]): Candidate[] {
  const named = namedSeparator(text)
  return (named === undefined ? notations : [delimitedBy(named)]).flatMap((notation) => {
    const { sign, isAligned } = notation
    if (!(typeof sign === 'string' ? text.includes(sign) : sign.test(text))) return []
    const rows = withoutMargin(notation.rowsOf(content))
    const start = tableStart(rows, isAligned)
    if (!start) return []
    const wellFormed = rows.slice(start.index).filter(start.fits)
    const firstLine = (rows[start.index] as Row).line
    const lastLine = wellFormed.at(-1)?.line ?? firstLine
    return [{ notation, start, wellFormedRows: wellFormed.length, firstLine, lastLine }]
  })
}

/** Drops the empty columns to the left of a spreadsheet's table. */
function withoutMargin(rows: readonly Row[]): readonly Row[] {
  const indent = ({ cells }: Row) => cells.findIndex((cell) => cell !== '')
  const margin = rows
    .filter((row) => indent(row) < row.cells.length - 1)
    .reduce((least, row) => Math.min(least, indent(row)), Number.POSITIVE_INFINITY)
  if (margin === 0) return rows
  return rows.map((row) => ({ ...row, cells: row.cells.slice(Math.min(margin, indent(row))) }))
}

/** Rejects a table in another notation that lies wholly outside the lines of the chosen one. */
function checkOnlyTable(
  candidates: readonly Candidate[],
  firstLine: number,
  lastLine: number,
): void {
  for (const { notation, start, wellFormedRows, firstLine: begin, lastLine: end } of candidates) {
    // One line of prose can look like an aligned row.
    if (notation.isAligned && !start.hasHeader && wellFormedRows < 2) continue
    if (begin > lastLine || end < firstLine)
      throw secondTable(Math.max(begin, firstLine), Math.min(begin, firstLine))
  }
}
