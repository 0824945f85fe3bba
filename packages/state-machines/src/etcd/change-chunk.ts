import { Reader } from '@quorate/protocol-api/contract/schema/reader'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { Change } from './change.ts'
import type { KeyRange } from './key-range.ts'

// Besides its record, each change has a row of numbers. These are the columns:
export const serialAt = 0
/** The serial number of the change of the same key before it. */
export const beforeAt = 1
export const revisionAt = 2
/** The first revision at which a read no longer finds it. For a deletion that is its own. */
export const untilAt = 3
/** Where its record ends. */
export const endAt = 4
const rowLength = 5

/** Some consecutive changes: their records, and their rows. */
export class Chunk {
  readonly records = new Writer()
  length = 0
  /** The serial number in the first row. A search over all chunks then need not load their rows. */
  firstSerial = 0
  /** Whether any record has a lease. If not, a bulk deletion need not load the records. */
  hasLeases = false
  /** The range of a bulk deletion, if all changes here are its tombstones. */
  span: KeyRange | undefined = undefined
  private rows: Float64Array

  constructor(roomBytes: number, roomRows: number) {
    this.records.buffer = new Uint8Array(roomBytes)
    this.rows = new Float64Array(roomRows * rowLength)
  }

  at(row: number, column: number): number {
    return this.rows[row * rowLength + column] as number
  }

  set(row: number, column: number, value: number): void {
    this.rows[row * rowLength + column] = value
  }

  startOf(row: number): number {
    return row === 0 ? 0 : this.at(row - 1, endAt)
  }

  recordsOf(firstRow: number, endRow: number): Uint8Array {
    return this.records.buffer.subarray(this.startOf(firstRow), this.startOf(endRow))
  }

  change(row: number, key?: string): Change {
    // `| 0` keeps the reader's position a small integer, as it is in every other reader.
    return new Change(
      new Reader(this.records.buffer, this.startOf(row) | 0),
      this.at(row, beforeAt),
      key,
    )
  }

  /** Whether a change can be seen at the compacted revision, or later. */
  isKept(row: number, compacted: number): boolean {
    // A watch may start at the compacted revision, and must see its deletions.
    return this.at(row, untilAt) > compacted || this.at(row, revisionAt) >= compacted
  }

  /** The first row from `first` on that is not kept, or that comes after `enoughBytes`; at most `limit`. */
  endOfKeptRun(first: number, limit: number, compacted: number, enoughBytes: number): number {
    const enough = this.startOf(first) + enoughBytes
    let row = first
    while (row < limit && this.startOf(row) < enough && this.isKept(row, compacted)) row += 1
    return row
  }

  /** How many rows have less than `value` in this column, which ascends. */
  rowsBelow(column: number, value: number): number {
    let low = 0
    for (let high = this.length; low < high; ) {
      const middle = (low + high) >>> 1
      if (this.at(middle, column) < value) low = middle + 1
      else high = middle
    }
    return low
  }

  rowOf(serial: number): number | undefined {
    // Until a chunk is cleared, its serial numbers have no gaps.
    const guess = serial - this.firstSerial
    if (guess < this.length && this.at(guess, serialAt) === serial) return guess
    const row = this.rowsBelow(serialAt, serial)
    return row < this.length && this.at(row, serialAt) === serial ? row : undefined
  }

  /** Notes that a change's key was changed again, in this revision. */
  supersede(serial: number, revision: number): void {
    const row = this.rowOf(serial)
    if (row !== undefined) this.set(row, untilAt, Math.min(this.at(row, untilAt), revision))
  }

  addRow(serial: number, before: number, revision: number, until: number, end: number): void {
    const start = this.length * rowLength
    if (start === this.rows.length) {
      const larger = new Float64Array(2 * start)
      larger.set(this.rows)
      this.rows = larger
    }
    this.rows[start + serialAt] = serial
    this.rows[start + beforeAt] = before
    this.rows[start + revisionAt] = revision
    this.rows[start + untilAt] = until
    this.rows[start + endAt] = end
    if (this.length === 0) this.firstSerial = serial
    this.hasLeases ||= this.records.buffer[end - 1] !== 0
    this.length += 1
    this.span = undefined
  }

  copyRows(from: Chunk, rows: readonly number[]): this {
    for (const row of rows) {
      this.records.raw(from.recordsOf(row, row + 1))
      this.addRow(
        from.at(row, serialAt),
        from.at(row, beforeAt),
        from.at(row, revisionAt),
        from.at(row, untilAt),
        this.records.length,
      )
    }
    return this
  }

  /** Frees the space that a large record has left unused. */
  trim(): void {
    const { records } = this
    if (records.buffer.length > 1.125 * records.length) records.buffer = records.finish()
  }
}
