import { regionsWithoutColumn } from './extra-rows.ts'
import { decimalSign, isBare, isCross, isNumber, msIn } from './latency-cell.ts'
import { completed, isMeasured, type MeasuredNetwork } from './measured-network.ts'
import { withLongNames } from './region-codes.ts'
import { checkNotes } from './stated-units.ts'
import { plainName, type Row, type Table } from './table.ts'

/** A matrix without its header and corner cell. Each row begins with the name of its region. */
interface Matrix {
  readonly regions: readonly string[]
  readonly rows: readonly Row[]
}

/**
 * Reads a table whose first row and first column name the regions.
 * @throws RangeError with a one-line message that names the line and says how to fix it
 */
export function latencyMatrix(table: Table): MeasuredNetwork {
  const { notes, isAligned } = table
  if (!table.header || table.rows.length === 0)
    throw new RangeError(
      'a table of latencies names its regions in the first row and the first column, or has rows of from,to,rtt',
    )
  const { header, rows } = withLongNames(table.header, table.rows)
  // The corner cell may be missing, so that the first row starts with a region.
  const start = plainName(header.cells[0] as string)
  const corner = start !== '' && rows.some((row) => nameOf(row) === start) ? 0 : 1
  const isWider = rows.some(({ cells }) => cells.length > header.cells.length)
  if (header.cells.every((cell) => isNumber(cell) && !/e/i.test(cell)) && !isWider)
    throw new RangeError(
      `line ${header.line} has only numbers: the first row of a table names its regions`,
    )
  const values = rows.flatMap(({ cells }) => cells.slice(1))
  const cornerNote = { line: header.line, text: header.cells.slice(0, corner).join() }
  checkNotes([...notes, cornerNote], values.some(isBare))
  const matrix = withEveryRegion({ regions: header.cells.slice(corner), rows }, isAligned)
  const regions = [
    ...matrix.regions,
    ...regionsWithoutColumn(matrix.regions, matrix.rows, isAligned),
  ]
  const columns = columnsOf(regions, header.line)
  const indexes = rowIndexes(matrix, columns, header.line)
  const columnOf = isAligned ? alignedColumns(matrix, indexes) : (_: number, nth: number) => nth
  const sign = decimalSign(values)
  const measured = regions.map(() => new Map<number, number>())
  for (const [i, { line, cells }] of matrix.rows.entries()) {
    const from = indexes[i] as number
    for (const [nth, cell] of cells.slice(1).entries()) {
      const to = columnOf(from, nth)
      const durationMs = to === from && isCross(cell) ? undefined : msIn(cell, line, sign)
      if (isMeasured(durationMs, from, to)) measured[from]?.set(to, durationMs)
    }
  }
  return completed(regions, measured)
}

function nameOf({ cells: [name = ''] }: Row): string {
  return plainName(name)
}

/** A triangle without a diagonal may leave its first or its last region out of the header. This adds it. */
function withEveryRegion({ regions, rows }: Matrix, isAligned: boolean): Matrix {
  const names = regions.map(plainName)
  const [first, last] = [rows[0] as Row, rows.at(-1) as Row]
  const isNew = (row: Row) =>
    nameOf(row) !== '' && !isNumber(nameOf(row)) && !names.includes(nameOf(row))
  if (regions.length < 2 || rows.length !== regions.length) return { regions, rows }
  // Short rows of an aligned table are placed by their lengths, so they get no extra cell.
  const canPad = !isAligned || rows.every(({ cells }) => cells.length === regions.length + 1)
  const padded = (at: number) =>
    rows.map(({ line, cells }) => ({ line, cells: canPad ? cells.toSpliced(at, 0, '') : cells }))
  if (isNew(first) && rows.slice(1).every((row, i) => nameOf(row) === names[i]))
    return { regions: [first.cells[0] as string, ...regions], rows: padded(1) }
  if (isNew(last) && rows.slice(0, -1).every((row, i) => nameOf(row) === names[i + 1]))
    return { regions: [...regions, last.cells[0] as string], rows: padded(regions.length + 1) }
  return { regions, rows }
}

function columnsOf(regions: readonly string[], line: number): Map<string, number> {
  const columns = new Map<string, number>()
  for (const [column, name] of regions.entries()) {
    if (name === '') throw new RangeError(`line ${line}: column ${column + 2} has no name`)
    if (columns.has(plainName(name)))
      throw new RangeError(`line ${line}: the region '${name}' is named twice`)
    columns.set(plainName(name), column)
  }
  return columns
}

/** The index of each row's region. */
function rowIndexes(
  { regions, rows }: Matrix,
  columns: ReadonlyMap<string, number>,
  headerLine: number,
): number[] {
  const lines = new Map<number, number>()
  return rows.map(({ line, cells: [name = '', ...values] }) => {
    const column = columns.get(plainName(name))
    if (name === '' || (column === undefined && isNumber(name)))
      throw new RangeError(
        `line ${line} does not begin with the name of its region: add a first column with the names of line ${headerLine}`,
      )
    if (column === undefined)
      throw new RangeError(
        `line ${line}: '${name}' is not one of the regions in line ${headerLine}`,
      )
    if (lines.has(column))
      throw new RangeError(
        `line ${line}: '${name}' already has a row, in line ${lines.get(column)}`,
      )
    if (values.length > regions.length)
      throw new RangeError(
        `line ${line} has ${values.length} latencies for ${regions.length} regions`,
      )
    lines.set(column, line)
    return column
  })
}

/** The column of the nth value in the row of region `from`. */
type ColumnOf = (from: number, nth: number) => number

/** The shapes that a matrix can have: full, a triangle without the diagonal, no diagonal, a triangle with it. */
const shapes: readonly {
  readonly values: (from: number, regions: number) => number
  readonly columnOf: ColumnOf
}[] = [
  { values: (_, regions) => regions, columnOf: (_, nth) => nth },
  { values: (from) => from, columnOf: (_, nth) => nth },
  { values: (from, regions) => regions - from - 1, columnOf: (from, nth) => from + 1 + nth },
  { values: (_, regions) => regions - 1, columnOf: (from, nth) => (nth < from ? nth : nth + 1) },
  { values: (from) => from + 1, columnOf: (_, nth) => nth },
  { values: (from, regions) => regions - from, columnOf: (from, nth) => from + nth },
]

/** Spaces do not show which cells are empty, so the lengths of all rows must fit one of the shapes. */
function alignedColumns({ regions, rows }: Matrix, indexes: readonly number[]): ColumnOf {
  const shape = shapes.find(({ values }) =>
    rows.every(({ cells }, i) => cells.length - 1 === values(indexes[i] as number, regions.length)),
  )
  if (shape) return shape.columnOf
  const { line } = rows.find(({ cells }) => cells.length <= regions.length) as Row
  throw new RangeError(
    `line ${line} has fewer latencies than the ${regions.length} regions: write - in each empty cell`,
  )
}
