const rowsPerChunk = 1 << 12
/** The first chunk starts with this many rows and doubles, because most runs of a sweep are short. */
const minRows = 8

/**
 * A table of numbers with a row for each index. A cell that was never set is NaN.
 *
 * Checkers keep millions of rows. An array would be copied each time that it grows, and the garbage collector
 * would walk through it. Chunks of typed arrays need neither.
 */
export class NumberRows {
  private readonly width: number
  private readonly chunks: (Float64Array | undefined)[] = []

  /** @param width the number of columns */
  constructor(width: number) {
    this.width = width
  }

  /** @param row an integer from 0 to 2^53 − 1 */
  get(row: number, column: number): number {
    const chunk = this.chunks[Math.floor(row / rowsPerChunk)]
    const offset = (row & (rowsPerChunk - 1)) * this.width + column
    return chunk !== undefined && offset < chunk.length ? (chunk[offset] as number) : Number.NaN
  }

  set(row: number, column: number, value: number): void {
    const number = Math.floor(row / rowsPerChunk)
    const offset = (row & (rowsPerChunk - 1)) * this.width + column
    let chunk = this.chunks[number]
    if (chunk === undefined || offset >= chunk.length) chunk = this.grow(number, offset)
    chunk[offset] = value
  }

  private grow(number: number, offset: number): Float64Array {
    let rows = number === 0 ? minRows : rowsPerChunk
    while (rows * this.width <= offset) rows *= 2
    const chunk = new Float64Array(rows * this.width).fill(Number.NaN)
    chunk.set(this.chunks[number] ?? [])
    this.chunks[number] = chunk
    return chunk
  }
}
