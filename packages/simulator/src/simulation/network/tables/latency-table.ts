import { endColumns, namesLatency, regionOfColumn } from './column-names.ts'
import { spreadsheetTable } from './delimited-rows.ts'
import { findTable } from './find-table.ts'
import { isBare } from './latency-cell.ts'
import { latencyMatrix } from './latency-matrix.ts'
import type { MeasuredNetwork } from './measured-network.ts'
import { pairRows } from './pair-rows.ts'
import { checkColumnName, checkNotes } from './stated-units.ts'
import type { Row, Table } from './table.ts'

/** Enough for a row for each pair of 1,000 regions. Each line takes memory, however short it is. */
const maxLines = 1_100_000

/**
 * Parses a table of round-trip times: a matrix whose first row and first column name the regions, or rows of
 * `from,to,rtt`. Cells are separated by commas, semicolons, tabs, spaces or Markdown's pipes, and comments and
 * prose may surround the table. A cell is a number of milliseconds, or has a unit. A pair that is given in one
 * direction has the same value in the other, and the default within a region is 0. A pair that has no value,
 * or 0 between different regions, is unmeasured.
 * @param notify called if repeated rows of a pair were replaced by their median
 * @throws RangeError with a one-line message that names the line and says how to fix it
 */
export function latencyTable(text: string, notify?: (sentence: string) => void): MeasuredNetwork {
  checkLength(text)
  const sheet = spreadsheetTable(text)
  try {
    // A spreadsheet's matrix comes first, since `#`, `|` and `*` may be part of the names in it.
    return latencyMatrix(sheet)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    const table = findTable(text)
    if (table) return table.form === 'pairs' ? pairRows(table, notify) : headedMatrix(table)
    if (endColumns(sheet.header?.cells ?? [])) return pairRows(sheet, notify)
    throw error
  }
}

function checkLength(text: string): void {
  const lineEnd = /\r\n|\r|\n/g
  for (let lines = 1; lineEnd.test(text); lines++)
    if (lines > maxLines)
      throw new RangeError(
        `a table may have ${maxLines} lines: keep fewer samples for each pair of regions`,
      )
}

/** Reads a matrix whose header may give the unit, in its corner or after each region. */
function headedMatrix(table: Table): MeasuredNetwork {
  const { line, cells } = table.header as Row
  const [corner = ''] = cells
  const needsUnit = table.rows.some((row) => row.cells.slice(1).some(isBare))
  checkNotes(table.notes, needsUnit)
  if (namesLatency(corner)) checkColumnName({ line, text: corner }, needsUnit)
  return latencyMatrix({ ...table, header: { line, cells: cells.map(regionOfColumn) } })
}
