import { median } from '@quorate/primitives/intervals'
import { formatInteger, formatNumber } from '@quorate/primitives/quantity'
import { decimalSign, isBare, msIn } from './latency-cell.ts'
import { completed, isMeasured, type MeasuredNetwork } from './measured-network.ts'
import { type PairColumns, pairColumns } from './pair-columns.ts'
import { checkColumnName, checkNotes, saysMilliseconds } from './stated-units.ts'
import { plainName, type Row, type Table } from './table.ts'

interface Pair {
  readonly line: number
  readonly from: string
  readonly to: string
  readonly latency: string
}

/**
 * Reads a table with a row for each pair of regions: `Frankfurt,Virginia,92`. The regions are in the order
 * of their first appearance. A direction with several rows gets their median.
 * @throws RangeError with a one-line message that names the line and says how to fix it
 */
export function pairRows(table: Table, notify?: (sentence: string) => void): MeasuredNetwork {
  const { header, rows, notes } = table
  if (rows.length === 0)
    throw new RangeError('the table has only a header: add a row for each pair of regions')
  const columns = pairColumns(table)
  const pairs = rows.map((row) => pairIn(row, columns, table))
  const needsUnit = pairs.some(({ latency }) => isBare(latency))
  const name = header?.cells[columns.latency] ?? ''
  if (header) checkColumnName({ line: header.line, text: name }, needsUnit)
  checkNotes(notes, needsUnit && !saysMilliseconds(name))
  // Another column may say what kind of latency a row has.
  for (const { line, cells } of rows) checkNotes([{ line, text: cells.join(' ') }], false)
  return networkOf(pairs, notify)
}

function pairIn({ line, cells }: Row, columns: PairColumns, { header, isAligned }: Table): Pair {
  const width = header?.cells.length
  if (width !== undefined && (isAligned ? cells.length !== width : cells.length > width)) {
    const advice = isAligned
      ? 'put two spaces between cells, and - in each empty one'
      : 'put quotes around a cell that contains the separator'
    throw new RangeError(
      `line ${line} has ${cells.length} ${cells.length === 1 ? 'cell' : 'cells'}, but the header has ${width}: ${advice}`,
    )
  }
  const cell = (column: number | undefined) => (column === undefined ? '' : (cells[column] ?? ''))
  const [from, to, latency] = [cell(columns.from), cell(columns.to), cell(columns.latency)]
  if (from === '' || to === '')
    throw new RangeError(
      `line ${line} does not name two regions: write both and their latency, or begin a comment with #`,
    )
  return { line, from, to, latency: isBare(latency) ? latency + cell(columns.unit) : latency }
}

function networkOf(pairs: readonly Pair[], notify?: (sentence: string) => void): MeasuredNetwork {
  const regions: string[] = []
  const samples: Map<number, number[]>[] = []
  const indexes = new Map<string, number>()
  const indexOf = (name: string): number => {
    if (!indexes.has(plainName(name))) {
      indexes.set(plainName(name), regions.length)
      regions.push(name)
      samples.push(new Map())
    }
    return indexes.get(plainName(name)) as number
  }
  const sign = decimalSign(pairs.map(({ latency }) => latency))
  let example: { readonly pair: Pair; readonly samplesMs: readonly number[] } | undefined
  for (const pair of pairs) {
    const [from, to] = [indexOf(pair.from), indexOf(pair.to)]
    const durationMs = msIn(pair.latency, pair.line, sign)
    if (!isMeasured(durationMs, from, to)) continue
    const samplesMs = samples[from]?.get(to)
    if (samplesMs) samplesMs.push(durationMs)
    else samples[from]?.set(to, [durationMs])
    if (samplesMs && samplesMs[0] !== durationMs) example ??= { pair, samplesMs }
  }
  const medians = samples.map((row) => new Map([...row].map(([to, all]) => [to, medianOf(all)])))
  const network = completed(regions, medians)
  if (example) notify?.(medianNotice(example.pair, example.samplesMs))
  return network
}

function medianOf(values: readonly number[]): number {
  return median(values.toSorted((left, right) => left - right)).value
}

function medianNotice({ from, to }: Pair, samplesMs: readonly number[]): string {
  const example = `${formatNumber(medianOf(samplesMs))} ms from '${from}' to '${to}', of ${formatInteger(samplesMs.length)} samples`
  return `the table has repeated samples, so each direction gets their median, such as ${example}`
}
