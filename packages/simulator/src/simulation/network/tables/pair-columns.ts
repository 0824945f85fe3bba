import {
  endColumns,
  mayNameLatency,
  namesAverage,
  namesExtreme,
  namesLatency,
  wordsOf,
} from './column-names.ts'
import { isNumber } from './latency-cell.ts'
import type { Row, Table } from './table.ts'

/** The indexes of the columns that matter in a table with a row for each pair of regions. */
export interface PairColumns {
  readonly from: number
  readonly to: number
  readonly latency: number
  /** The column that gives the unit of each latency, if there is one. */
  readonly unit: number | undefined
}

/**
 * Finds the columns by their names. Without a header they are from, to and the latency, in that order.
 * @throws RangeError if no column, or more than one, could hold the latencies or one of the regions
 */
export function pairColumns({ header, rows }: Table): PairColumns {
  if (!header) return unnamedColumns(rows)
  const ends = endColumns(header.cells) ?? { from: [0], to: [1] }
  const from = onlyOne(ends.from, header, 'the source')
  const to = onlyOne(ends.to, header, 'the destination')
  const others = (fits: (name: string) => boolean) =>
    header.cells.flatMap((name, i) => (i !== from && i !== to && fits(name) ? [i] : []))
  const named = [others(namesLatency), others(mayNameLatency)].find(({ length }) => length > 0)
  if (!named)
    throw new RangeError(
      `line ${header.line} names no column of latencies: call the column of round-trip times rtt_ms`,
    )
  const numeric = new Set<number>()
  for (const { cells } of rows)
    for (const [i, cell] of cells.entries()) if (isNumber(cell)) numeric.add(i)
  const withNumbers = named.filter((column) => numeric.has(column))
  const candidates = withoutExtremes(withNumbers.length > 0 ? withNumbers : named, header)
  const latency = onlyOne(candidates, header, 'the latency')
  const [unit] = others((name) => /\bunits?$/.test(wordsOf(name))).filter((i) => i !== latency)
  return { from, to, latency, unit }
}

/** Beside an average, as in ping's statistics, the minimum and the maximum are not the latency. */
function withoutExtremes(columns: readonly number[], { cells }: Row): readonly number[] {
  const others = columns.filter((column) => !namesExtreme(cells[column] as string))
  return others.some((column) => namesAverage(cells[column] as string)) ? others : columns
}

function onlyOne(columns: readonly number[], { line, cells }: Row, what: string): number {
  const [first = 0, second] = columns
  if (second === undefined) return first
  throw new RangeError(
    `line ${line}: both '${cells[first]}' and '${cells[second]}' could be ${what}: keep only one of these columns`,
  )
}

function unnamedColumns(rows: readonly Row[]): PairColumns {
  for (const { line, cells } of rows) {
    const other = cells.slice(3).find(isNumber)
    if (other !== undefined)
      throw new RangeError(
        `line ${line}: both '${cells[2]}' and '${other}' could be the latency: add a header that names the columns, such as from,to,rtt_ms,loss`,
      )
  }
  const isUnit = (cell = '') => /^(?:[mnuµμ]|milli|micro|nano)?s(?:ec(?:ond)?s?)?$/i.test(cell)
  const unit = rows.some(({ cells }) => isUnit(cells[3])) ? 3 : undefined
  return { from: 0, to: 1, latency: 2, unit }
}
