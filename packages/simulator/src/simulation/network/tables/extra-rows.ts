import { namesLatency } from './column-names.ts'
import { isNumber, isValue } from './latency-cell.ts'
import { plainName, type Row } from './table.ts'

/**
 * The regions of a matrix that have a row but no column. A row is left out, and so causes an error later, if it
 * could also be prose, a summary such as `Average`, or the misspelt row of a column.
 * @param columns the regions that the header names
 */
export function regionsWithoutColumn(
  columns: readonly string[],
  rows: readonly Row[],
  isAligned: boolean,
): string[] {
  const ofColumns = new Set(columns.map(plainName))
  const ofRows = new Set(rows.map(({ cells: [name = ''] }) => plainName(name)))
  if (!columns.some((name) => ofRows.has(plainName(name)))) return []
  const extra = new Map<string, string>()
  for (const [i, { line, cells }] of rows.entries()) {
    const [name = '', ...values] = cells
    if (ofColumns.has(plainName(name)) || !mayNameRegion(name)) continue
    const isAdjacent = rows[i - 1]?.line === line - 1 || rows[i + 1]?.line === line + 1
    const isWide = values.length >= (isAligned ? columns.length : 2)
    const isMisspelt =
      rows.length === columns.length && !ofRows.has(plainName(columns[i] as string))
    if (isAdjacent && isWide && values.every(isValue) && !isMisspelt)
      extra.set(plainName(name), name)
  }
  return [...extra.values()]
}

function mayNameRegion(name: string): boolean {
  const isSummary = namesLatency(name) || /^(?:total|sum|minimum|maximum|std\w*)$/i.test(name)
  return /^[\p{L}\d]/u.test(name) && !isNumber(name) && !isSummary
}
