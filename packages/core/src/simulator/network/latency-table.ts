import { checkUnit, isNetworkSetting } from './network-file.ts'

/** The regions of a network and their round trips, as a network file has them. */
export interface MeasuredNetwork {
  readonly regions: readonly string[]
  readonly roundTripMs: readonly (readonly number[])[]
}

interface Row {
  readonly line: number
  readonly cells: readonly string[]
}

const msPerUnit: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['ms', 1],
  ['s', 1_000],
  ['us', 0.001],
  ['μs', 0.001],
])
const withDecimalPoint = /^(?:\d*|[1-9]\d{0,2}(?:[,\s]\d{3})+)(?:\.\d+)?$/
const withDecimalComma = /^(?:\d*|[1-9]\d{0,2}(?:[.\s]\d{3})+)(?:,\d+)?$/
const numberCell = /^[\d.,\s]*\d\s*(?:[mµμu]?s)?$/i
/** Words that name a unit other than milliseconds. */
const otherUnit = /\b(?:micro|nano)?sec(?:ond)?s?\b|[([]\s*[uµμn]?s\s*[)\]]|[µμ]s\b/i
const oneWay = /\bone[ -]?way\b/i
const missing = /^(|-+|–|—|n\/?a|nan|null|none|\?)$/i

/**
 * Parses a table of round-trip times, as spreadsheets and measurement sites export it. The first row and the
 * first column name the regions. Cells are separated by commas, semicolons or tabs. A cell is a number of
 * milliseconds, or has a unit. An empty cell takes the value of the opposite direction, or 0 on the diagonal.
 * @throws RangeError with a one-line message that names the line and says how to fix it
 */
export function latencyTable(text: string): MeasuredNetwork {
  const {
    title,
    rows: [header, ...rows],
  } = rowsOf(text)
  if (!header || rows.length === 0)
    throw new RangeError(
      'a table of latencies names its regions in the first row and the first column',
    )
  // The corner cell may be missing, so that the first row starts with a region.
  const [start = ''] = header.cells
  const isRegion = rows.some(
    ({ cells }) => start !== '' && plainName(cells[0] as string) === plainName(start),
  )
  const corner = isRegion ? 0 : 1
  const regions = header.cells.slice(corner)
  const isWider = rows.some(({ cells }) => cells.length > header.cells.length)
  if (header.cells.every((cell) => numberCell.test(cell)) && !isWider)
    throw new RangeError(
      `line ${header.line} has only numbers: the first row of a table names its regions`,
    )
  for (const heading of [...title, { line: header.line, cells: header.cells.slice(0, corner) }])
    checkHeading(heading, rows)
  const columns = columnsOf(regions, header.line)
  const decimal = decimalSign(rows)
  const table: (number | undefined)[][] = regions.map(() => [])
  const lines: number[] = []
  for (const { line, cells } of rows) {
    const [name = '', ...values] = cells
    const column = columns.get(plainName(name))
    if (name === '' || (column === undefined && numberCell.test(name)))
      throw new RangeError(
        `line ${line} does not begin with the name of its region: add a first column with the names of line ${header.line}`,
      )
    if (column === undefined)
      throw new RangeError(
        `line ${line}: '${name}' is not one of the regions in line ${header.line}`,
      )
    if (lines[column] !== undefined)
      throw new RangeError(`line ${line}: '${name}' already has a row, in line ${lines[column]}`)
    if (values.length > regions.length)
      throw new RangeError(
        `line ${line} has ${values.length} latencies for ${regions.length} regions`,
      )
    lines[column] = line
    table[column] = values.map((cell) => msIn(cell, line, decimal))
  }
  return { regions, roundTripMs: completed(regions, (from, to) => table[from]?.[to]) }
}

/** Rejects a title or corner cell that says that the numbers are not round trips in milliseconds. */
function checkHeading({ line, cells: [text = ''] }: Row, rows: readonly Row[]): void {
  if (oneWay.test(text))
    throw new RangeError(
      `line ${line} says '${text}', but a table holds round trips: double the numbers, or write a network file with oneWayLatencyMs`,
    )
  const isBare = (cell: string) => /\d$/.test(cell)
  // In a title, (US) is a country.
  if (
    otherUnit.test(text.replaceAll('US', '')) &&
    rows.some(({ cells }) => cells.slice(1).some(isBare))
  )
    throw new RangeError(
      `line ${line} says '${text}', but a number without a unit is read as milliseconds: convert the numbers, or write the unit in each cell`,
    )
}

/**
 * Parses round-trip times by pair of regions, in the format of cloudping.co: `{"data": {"eu-west-1":
 * {"us-east-1": 67.5}}}`. Returns undefined for any other format.
 * @throws RangeError for an unmeasured pair, another unit, or a key that would be ignored
 */
export function latencyPairs(content: object): MeasuredNetwork | undefined {
  const { data, metadata, ...others } = content as { readonly [key: string]: unknown }
  if (!isRecord(data) || !Object.values(data as object).every(isRecord)) return undefined
  const pairs = data as { readonly [from: string]: { readonly [to: string]: unknown } }
  const setting = Object.keys(others).find(isNetworkSetting)
  if (setting !== undefined)
    throw new RangeError(
      `'${setting}' has no effect beside 'data': write a network file with regions and roundTripMs`,
    )
  checkUnit((metadata as { readonly unit?: unknown } | undefined)?.unit ?? others.unit, 'data')
  const targets = Object.values(pairs).flatMap((row) => Object.keys(row))
  const regions = [...new Set([...Object.keys(pairs), ...targets])]
  const measured = (from: number, to: number) => {
    const durationMs = pairs[regions[from] as string]?.[regions[to] as string]
    if (typeof durationMs === 'number') return durationMs
    if (durationMs === undefined || durationMs === null) return undefined
    throw new RangeError(
      `the latency from '${regions[from]}' to '${regions[to]}' is ${JSON.stringify(durationMs)}: write a number of milliseconds`,
    )
  }
  return { regions, roundTripMs: completed(regions, measured) }
}

function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Fills the gaps of a matrix: a pair that was measured in one direction gets the same value in the other. */
function completed(
  regions: readonly string[],
  measured: (from: number, to: number) => number | undefined,
): number[][] {
  return regions.map((name, from) =>
    regions.map((other, to) => {
      const durationMs = measured(from, to) ?? measured(to, from) ?? (from === to ? 0 : undefined)
      if (durationMs === undefined)
        throw new RangeError(`there is no latency between '${name}' and '${other}', either way`)
      return durationMs
    }),
  )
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

function plainName(name: string): string {
  return name.toLowerCase().replace(/\s+/g, ' ')
}

function msIn(cell: string, line: number, sign: '.' | ',' | undefined): number | undefined {
  if (missing.test(cell)) return undefined
  const plain = cell.normalize('NFKC')
  const [, number = '', power = '', unit = ''] =
    /^([\d.,\s]*\d)(e[+-]?\d+)?\s*([a-zμ]*)\.?$/i.exec(plain) ?? []
  const scale = msPerUnit.get(unit.toLowerCase())
  if (number === '' || scale === undefined) throw noLatency(cell, line)
  if (sign === undefined && number.includes(','))
    throw new RangeError(
      `line ${line}: '${cell}' may have a decimal comma or thousands: write it with a point, or without a comma`,
    )
  if (!(sign === ',' ? withDecimalComma : withDecimalPoint).test(number))
    throw new RangeError(
      `line ${line}: '${cell}' is not a number with a decimal ${sign === ',' ? 'comma, as other cells have' : 'point'}: write all numbers in the same way`,
    )
  const thousands = sign === ',' ? /[.\s]/g : /[,\s]/g
  return Number(number.replace(thousands, '').replace(',', '.') + power) * scale
}

function noLatency(cell: string, line: number): RangeError {
  return new RangeError(
    `line ${line}: '${cell}' is not a latency: write milliseconds, such as 12.5`,
  )
}

/** The table's decimal separator; undefined if no cell shows it. */
function decimalSign(rows: readonly Row[]): '.' | ',' | undefined {
  const cells = rows.flatMap((row) => row.cells.slice(1))
  // Three digits after a comma may be a group of thousands; any other number of digits is not.
  if (cells.some((cell) => /,(\d{1,2}|\d{4,})(\D*)$/.test(cell) || /\.\d{3},\d/.test(cell)))
    return ','
  return cells.some((cell) => /\.\d/.test(cell)) ? '.' : undefined
}

/** The rows of the table and of the title above it, without empty rows and columns. */
function rowsOf(text: string): { readonly title: Row[]; readonly rows: Row[] } {
  const [, named] = /^sep=(.)\r?\n/i.exec(text) ?? []
  const separator = named ?? separatorOf(text)
  const rows = cellsOf(text, separator).map(({ line, cells }) => ({
    line,
    cells: cells.slice(0, cells.findLastIndex((cell) => cell !== '') + 1),
  }))
  const first = rows.findIndex(({ cells }) => cells.length > 1)
  if (first === -1) return { title: [], rows: [] }
  return {
    title: rows.slice(0, first),
    rows: rows.slice(first).filter(({ cells }) => cells.length > 0),
  }
}

/**
 * The separator of cells: a tab or a semicolon if most lines have one outside of quotes, and
 * otherwise a comma. Commas come last, since they may be decimal signs.
 */
function separatorOf(text: string): string {
  const lines = text.replace(/"[^"]*"/g, '').split(/[\r\n]+/)
  const said = lines.filter((line) => line !== '')
  const isCommon = (sign: string) =>
    said.filter((line) => line.includes(sign)).length * 2 > said.length
  return ['\t', ';'].find(isCommon) ?? ','
}

/** The cells of each record, without the quotes around them (RFC 4180). */
function cellsOf(text: string, separator: string): Row[] {
  const rows: { line: number; cells: string[] }[] = []
  let cells: string[] = []
  let line = 1
  let startLine = 1
  // The separator may be a special character in regular expressions.
  const sign = `\\u${separator.charCodeAt(0).toString(16).padStart(4, '0')}`
  const cell = new RegExp(
    `(?: *"((?:[^"]|"")*)"([^${sign}\\r\\n]*)|([^${sign}\\r\\n]*))(${sign}|\\r\\n|\\r|\\n|$)`,
    'gy',
  )
  while (cell.lastIndex < text.length) {
    const [whole, quoted, afterQuotes = '', plain = '', end] = cell.exec(text) as RegExpExecArray
    const content = quoted === undefined ? plain : quoted.replaceAll('""', '"') + afterQuotes
    cells.push(content.replace(/\s+/g, ' ').trim())
    line += whole.split(/\r\n|\r|\n/).length - 1
    if (end === separator) continue
    rows.push({ line: startLine, cells })
    cells = []
    startLine = line
  }
  if (cells.length > 0) rows.push({ line: startLine, cells })
  return rows
}
