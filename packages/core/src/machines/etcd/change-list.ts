import { Reader } from '../../model/schema/reader.ts'
import { Writer } from '../../model/schema/writer.ts'
import { Change, noChange, writeChange } from './change.ts'
import type { KeyValue } from './messages.ts'

/** The size at which a chunk is full. Compaction clears one chunk at a time. */
const chunkBytes = 64 << 10
/** The approximate overhead of a change besides its record: its row, and its key's slot in an index. */
export const overheadBytes = 100

// Besides its record, each change has a row of numbers. These are the columns:
const serialAt = 0
/** The serial number of the change of the same key before it. */
const beforeAt = 1
const revisionAt = 2
/** The first revision at which a read no longer finds it. For a deletion that is its own. */
const untilAt = 3
/** Where its record ends. */
const endAt = 4
const rowLength = 5

/**
 * The versions of the MVCC store in the order of their revisions, each with a serial number. They are
 * records in large buffers: as a million objects they would cause garbage collection pauses of a third of
 * a second.
 *
 * A chunk is append-only, and is replaced to remove changes. An iteration therefore sees the list as it
 * was when the iteration began.
 */
export class ChangeList {
  /** About how much memory the changes take. */
  bytes = 0
  /** None of them is empty. */
  private readonly chunks: Chunk[] = []
  private nextSerial = 0

  /** Returns its serial number. */
  append(change: KeyValue, before: number): number {
    this.chunkWith(before)?.supersede(before, change.modRevision)
    const chunk = this.chunkWithRoom()
    writeChange(chunk.records, change)
    return this.addRow(chunk, change, before, chunk.records.length)
  }

  /**
   * Appends a group of records from a snapshot, without links between them.
   * @param read reads one record
   */
  appendRecords(records: Uint8Array, read: (reader: Reader) => KeyValue): void {
    const chunk = this.chunkWithRoom()
    const start = chunk.records.length
    chunk.records.raw(records)
    for (const reader = new Reader(records); reader.left > 0; )
      this.addRow(chunk, read(reader), noChange, start + reader.position)
  }

  private addRow(
    chunk: Chunk,
    { modRevision, version }: KeyValue,
    before: number,
    end: number,
  ): number {
    const until = version === 0 ? modRevision : Number.POSITIVE_INFINITY
    this.bytes += end - chunk.startOf(chunk.length) + overheadBytes
    chunk.addRow(this.nextSerial, before, modRevision, until, end)
    return this.nextSerial++
  }

  /** Notes that the change `serial` replaces the change `before` of the same key. Both must be in the list. */
  link(before: number, serial: number): void {
    const chunk = this.chunkWith(serial) as Chunk
    const row = chunk.rowOf(serial) as number
    chunk.set(row, beforeAt, before)
    this.chunkWith(before)?.supersede(before, chunk.at(row, revisionAt))
  }

  /** The change of this key that has this serial number; undefined if it was cleared away. */
  get(serial: number, key: string): Change | undefined {
    const chunk = this.chunkWith(serial)
    const row = chunk?.rowOf(serial)
    return row === undefined ? undefined : chunk?.change(row, key)
  }

  /** The changes from a revision on, without those that a compaction has made obsolete. */
  walk(revision: number, compacted: number): Generator<Change, void> {
    const view = this.viewFrom(Math.max(0, this.chunksBelow(revisionAt, revision) - 1))
    return (function* changes() {
      for (const { chunk, length } of view) {
        for (let row = chunk.rowsBelow(revisionAt, revision); row < length; row += 1)
          if (chunk.isKept(row, compacted)) yield chunk.change(row)
      }
    })()
  }

  /**
   * The records of all such changes, in groups that end once they have `groupBytes`. So equal changes give
   * equal groups, however they are divided into chunks. A group is overwritten by the next.
   */
  groups(compacted: number, groupBytes: number): Generator<Uint8Array, void> {
    const view = this.viewFrom(0)
    return (function* groups() {
      const group = new Writer()
      for (const { chunk, length } of view) {
        for (let row = 0; row < length; ) {
          const end = chunk.endOfKeptRun(row, length, compacted, groupBytes - group.length)
          if (end > row) group.raw(chunk.recordsOf(row, end))
          row = Math.max(end, row + 1)
          if (group.length < groupBytes) continue
          yield group.buffer.subarray(0, group.length)
          group.reset()
        }
      }
      if (group.length > 0) yield group.buffer.subarray(0, group.length)
    })()
  }

  /**
   * Removes the compacted changes from one chunk. The rest is merged into the previous chunk if it fits.
   * @param clearedDeletion is called for each tombstone that is removed
   * @returns the index of the next chunk to clear; undefined if there was nothing left to clear
   */
  clear(
    number: number,
    compacted: number,
    clearedDeletion: (key: string, serial: number) => void,
  ): number | undefined {
    const chunk = this.chunks[number]
    if (chunk === undefined || chunk.at(0, revisionAt) > compacted) return undefined
    const kept: number[] = []
    let keptBytes = chunk.records.length
    for (let row = 0; row < chunk.length; row += 1) {
      if (chunk.isKept(row, compacted)) {
        kept.push(row)
        continue
      }
      const recordBytes = chunk.at(row, endAt) - chunk.startOf(row)
      keptBytes -= recordBytes
      this.bytes -= recordBytes + overheadBytes
      if (chunk.at(row, untilAt) === chunk.at(row, revisionAt))
        clearedDeletion(chunk.change(row).key, chunk.at(row, serialAt))
    }
    const previous = this.chunks[number - 1]
    const fits = previous !== undefined && previous.records.length + keptBytes <= chunkBytes
    if (fits || kept.length === 0) {
      previous?.copyRows(chunk, kept)
      this.chunks.splice(number, 1)
      return number
    }
    if (kept.length < chunk.length)
      this.chunks[number] = new Chunk(keptBytes, kept.length).copyRows(chunk, kept)
    return number + 1
  }

  private viewFrom(number: number): { readonly chunk: Chunk; readonly length: number }[] {
    return this.chunks.slice(number).map((chunk) => ({ chunk, length: chunk.length }))
  }

  /** A new chunk is empty, so it must get a row before anything is looked up. */
  private chunkWithRoom(): Chunk {
    const last = this.chunks.at(-1)
    if (last !== undefined && last.records.length < chunkBytes) return last
    last?.trim()
    // The first chunk begins small, since most simulated stores stay so. Later ones seldom have to grow.
    const chunk =
      last === undefined ? new Chunk(0, 1) : new Chunk(chunkBytes + 1_024, last.length + 16)
    this.chunks.push(chunk)
    return chunk
  }

  /** The only chunk that can have this change. */
  private chunkWith(serial: number): Chunk | undefined {
    const count = serial < 0 ? 0 : this.chunksBelow(serialAt, serial + 1)
    return count === 0 ? undefined : this.chunks[count - 1]
  }

  /** How many chunks begin with less than `value` in this column. */
  private chunksBelow(column: number, value: number): number {
    let low = 0
    for (let high = this.chunks.length; low < high; ) {
      const middle = (low + high) >>> 1
      if ((this.chunks[middle] as Chunk).at(0, column) < value) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** Some consecutive changes: their records, and their rows. */
class Chunk {
  readonly records = new Writer()
  length = 0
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
    const guess = serial - this.at(0, serialAt)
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
    this.length += 1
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
