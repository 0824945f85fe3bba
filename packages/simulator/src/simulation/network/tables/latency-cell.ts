const msPerUnit: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['ms', 1],
  ['s', 1_000],
  ['us', 0.001],
  ['μs', 0.001],
])
const withDecimalPoint = /^(?:\d*|[1-9]\d{0,2}(?:[,\s]\d{3})+)(?:\.\d+)?$/
const withDecimalComma = /^(?:\d*|[1-9]\d{0,2}(?:[.\s]\d{3})+)(?:,\d+)?$/
const numberCell = /^[\d.,\s]*\d(?:e[+-]?\d+)?\s*(?:[mµμu]?s)?$/i
const ipAddress = /(?:^|\s)\d{1,3}(?:\.\d{1,3}){3}(?:\s|$)/
const missing = /^(|-+|–|—|n\/?a|nan|null|none|\?)$/i

/** Whether a cell has a number, with or without a unit of time. An IP address is a name. */
export function isNumber(cell: string): boolean {
  return numberCell.test(cell.normalize('NFKC')) && !ipAddress.test(cell)
}

/** Whether a cell has a number, or says that nothing was measured. */
export function isValue(cell: string): boolean {
  return missing.test(cell) || isNumber(cell)
}

/** Whether a cell is a cross, as people write on the diagonal of a matrix. */
export function isCross(cell: string): boolean {
  return /^[x×]$/i.test(cell)
}

/** Whether a cell has a number without a unit. */
export function isBare(cell: string): boolean {
  return /\d$/.test(cell)
}

/**
 * Parses a cell as milliseconds; undefined if it says that nothing was measured.
 * @param sign the table's decimal separator
 * @throws RangeError that names the line
 */
export function msIn(cell: string, line: number, sign: '.' | ',' | undefined): number | undefined {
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

/** The decimal separator of a table's latencies; undefined if no cell shows it. */
export function decimalSign(cells: readonly string[]): '.' | ',' | undefined {
  // Three digits after a comma may be a group of thousands; any other number of digits is not.
  if (cells.some((cell) => /,(\d{1,2}|\d{4,})(\D*)$/.test(cell) || /\.\d{3},\d/.test(cell)))
    return ','
  return cells.some((cell) => /\.\d/.test(cell)) ? '.' : undefined
}
