import { endColumns, regionOfColumn } from './column-names.ts'
import { isCross, isNumber, isValue } from './latency-cell.ts'
import { codesIn } from './region-codes.ts'
import { plainName, type Row } from './table.ts'

/** The first row of a table, and what it says about the rows that follow. */
export interface TableStart {
  readonly form: 'matrix' | 'pairs'
  readonly index: number
  readonly hasHeader: boolean
  /** Whether a row is a well-formed row of this table. */
  fits(row: Row): boolean
}

/** A header is recognized by this many rows below it, so that a mistake in the first one is reported as such. */
const rowsSampled = 3

/** Finds where the first table begins, among rows that may also be prose. */
export function tableStart(rows: readonly Row[], isAligned: boolean): TableStart | undefined {
  const pairsAt = (index: number): TableStart => ({
    form: 'pairs',
    index,
    hasHeader: false,
    fits: isPair,
  })
  for (const [index, row] of rows.entries()) {
    const start = headerAt(rows, index, isAligned)
    if (start) return start
    const next = rows[index + 1]
    if (next && isPair(row) && isPair(next)) return pairsAt(index)
  }
  // A single row counts only now, since "Measured in 2026" looks like one.
  const index = rows.findIndex(isPair)
  return index === -1 ? undefined : pairsAt(index)
}

/** The table whose header is the row at `index`; undefined if that row is no header. */
export function headerAt(
  rows: readonly Row[],
  index: number,
  isAligned: boolean,
): TableStart | undefined {
  const header = rows[index] as Row
  if (header.cells.length < 2 || isPair(header) || header.cells.every(isNumber)) return undefined
  const below = rows.slice(index + 1, index + 1 + rowsSampled)
  const fitsPairs = pairTest(header, isAligned)
  if (fitsPairs && below.some(fitsPairs))
    return { form: 'pairs', index, hasHeader: true, fits: fitsPairs }
  // `Oslo,5` is a row and no header, even if another row begins with Oslo.
  const columns = header.cells.slice(header.cells.some(isNumber) ? 1 : 0)
  const names = new Set(columns.map(regionOfColumn).map(plainName))
  const codes = new Set(columns.flatMap(codesIn))
  const isNamed = ({ cells: [name = ''] }: Row) =>
    (name !== '' && names.has(plainName(name))) ||
    codes.has(plainName(name)) ||
    (codes.size > 0 && codesIn(name).some((code) => names.has(code)))
  const fits = (row: Row) =>
    row.cells.slice(1).every((cell) => isValue(cell) || isCross(cell)) &&
    row.cells.length <= header.cells.length + 1 &&
    (isNamed(row) || row.cells.length >= header.cells.length)
  const [first] = below
  // A word of a title may be a region too, but then a header follows it rather than a row.
  const isRowNext = first && (fits(first) || first.cells.slice(1).some(isNumber))
  const isMatrix =
    isRowNext &&
    !header.cells.includes('', 1) &&
    below.some((row) => isNamed(row) && fits(row)) &&
    below.some((row) => fits(row) && row.cells.slice(1).some(isNumber))
  return isMatrix ? { form: 'matrix', index, hasHeader: true, fits } : undefined
}

/** The test for the rows below a header that names two columns of regions; undefined for any other header. */
function pairTest(header: Row, isAligned: boolean): TableStart['fits'] | undefined {
  const ends = endColumns(header.cells)
  if (!ends) return undefined
  const [[from = 0], [to = 0]] = [ends.from, ends.to]
  // "RTT from row to column" above an aligned matrix is no header, since numbers stand below its words.
  const isName = (cell = '') => cell !== '' && !(isAligned && isValue(cell) && !/^na$/i.test(cell))
  return ({ cells }) =>
    (isAligned ? cells.length === header.cells.length : cells.length <= header.cells.length) &&
    isName(cells[from]) &&
    isName(cells[to]) &&
    cells.some((cell, i) => i !== from && i !== to && isNumber(cell))
}

/** Whether a row begins with two names and a number. */
function isPair({ cells: [from = '', to = '', latency = ''] }: Row): boolean {
  // NA may be North America.
  const isName = (cell: string) => !isValue(cell) || /^na$/i.test(cell)
  return isNumber(latency) && isName(from) && isName(to)
}
