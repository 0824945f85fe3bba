import { Reader } from '../../model/schema/reader.ts'
import { Writer } from '../../model/schema/writer.ts'
import { Change, noChange, writeChange } from './change.ts'
import type { KeyValue } from './messages.ts'

/** A part takes no more records once it has so many bytes. One part is cleared at a time. */
const partBytes = 64 << 10
/** About what a change takes beside its record: its row, and its key's place in an index. */
const overheadBytes = 100

// Beside its record, a change has a row of numbers. These are the places in a row:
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
 * Changes in the order in which they were made, each with a serial number. They are records in large buffers: as
 * a million objects they would make the garbage collector pause the node for a third of a second.
 *
 * A part only grows. To take changes out, it is replaced. So a walk sees the list as it was when the walk began.
 */
export class ChangeList {
  /** About how much memory the changes take. */
  bytes = 0
  /** None of them is empty. */
  private readonly parts: Part[] = []
  private nextSerial = 0

  /** Returns its serial number. */
  append(change: KeyValue, before: number): number {
    this.partWith(before)?.supersede(before, change.modRevision)
    const part = this.partWithRoom()
    writeChange(part.records, change)
    return this.addRow(part, change, before, part.records.length)
  }

  /**
   * Appends a group of records from a snapshot, without links between them.
   * @param read reads one record
   */
  appendRecords(records: Uint8Array, read: (reader: Reader) => KeyValue): void {
    const part = this.partWithRoom()
    const start = part.records.length
    part.records.raw(records)
    for (const reader = new Reader(records); reader.left > 0; )
      this.addRow(part, read(reader), noChange, start + reader.position)
  }

  private addRow(
    part: Part,
    { modRevision, version }: KeyValue,
    before: number,
    end: number,
  ): number {
    const until = version === 0 ? modRevision : Number.POSITIVE_INFINITY
    this.bytes += end - part.startOf(part.length) + overheadBytes
    part.addRow(this.nextSerial, before, modRevision, until, end)
    return this.nextSerial++
  }

  /** Notes that the change `serial` replaces the change `before` of the same key. Both must be in the list. */
  link(before: number, serial: number): void {
    const part = this.partWith(serial) as Part
    const row = part.rowOf(serial) as number
    part.set(row, beforeAt, before)
    this.partWith(before)?.supersede(before, part.at(row, revisionAt))
  }

  /** The change of this key that has this serial number; undefined if it was cleared away. */
  get(serial: number, key: string): Change | undefined {
    const part = this.partWith(serial)
    const row = part?.rowOf(serial)
    return row === undefined ? undefined : part?.change(row, key)
  }

  /** The changes from a revision on, without those that a compaction has made superfluous. */
  walk(revision: number, compacted: number): Generator<Change, void> {
    const view = this.viewFrom(Math.max(0, this.partsBelow(revisionAt, revision) - 1))
    return (function* changes() {
      for (const { part, length } of view) {
        for (let row = part.rowsBelow(revisionAt, revision); row < length; row += 1)
          if (part.isKept(row, compacted)) yield part.change(row)
      }
    })()
  }

  /**
   * The records of all such changes, in groups that end once they have `groupBytes`. So equal changes give equal
   * groups, however they lie in parts. A group is overwritten by the next.
   */
  groups(compacted: number, groupBytes: number): Generator<Uint8Array, void> {
    const view = this.viewFrom(0)
    return (function* groups() {
      const group = new Writer()
      for (const { part, length } of view) {
        for (let row = 0; row < length; ) {
          const end = part.endOfKeptRun(row, length, compacted, groupBytes - group.length)
          if (end > row) group.raw(part.recordsOf(row, end))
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
   * Clears one part of what a compaction has made superfluous. The rest joins the part before, if it fits there.
   * @param clearedDeletion is told of each deletion that goes
   * @returns the number of the part to be cleared next; undefined if nothing was left to be cleared
   */
  clear(
    number: number,
    compacted: number,
    clearedDeletion: (key: string, serial: number) => void,
  ): number | undefined {
    const part = this.parts[number]
    if (part === undefined || part.at(0, revisionAt) > compacted) return undefined
    const kept: number[] = []
    let keptBytes = part.records.length
    for (let row = 0; row < part.length; row += 1) {
      if (part.isKept(row, compacted)) {
        kept.push(row)
        continue
      }
      const recordBytes = part.at(row, endAt) - part.startOf(row)
      keptBytes -= recordBytes
      this.bytes -= recordBytes + overheadBytes
      if (part.at(row, untilAt) === part.at(row, revisionAt))
        clearedDeletion(part.change(row).key, part.at(row, serialAt))
    }
    const previous = this.parts[number - 1]
    const fits = previous !== undefined && previous.records.length + keptBytes <= partBytes
    if (fits || kept.length === 0) {
      previous?.copyRows(part, kept)
      this.parts.splice(number, 1)
      return number
    }
    if (kept.length < part.length)
      this.parts[number] = new Part(keptBytes, kept.length).copyRows(part, kept)
    return number + 1
  }

  private viewFrom(number: number): { readonly part: Part; readonly length: number }[] {
    return this.parts.slice(number).map((part) => ({ part, length: part.length }))
  }

  /** A new part is empty, so it must get a row before anything is looked up. */
  private partWithRoom(): Part {
    const last = this.parts.at(-1)
    if (last !== undefined && last.records.length < partBytes) return last
    last?.trim()
    // The first part begins small, since most simulated stores stay so. Later ones seldom have to grow.
    const part = last === undefined ? new Part(0, 1) : new Part(partBytes + 1_024, last.length + 16)
    this.parts.push(part)
    return part
  }

  /** The only part that can have this change. */
  private partWith(serial: number): Part | undefined {
    const count = serial < 0 ? 0 : this.partsBelow(serialAt, serial + 1)
    return count === 0 ? undefined : this.parts[count - 1]
  }

  /** How many parts begin with less than `value` in this column. */
  private partsBelow(column: number, value: number): number {
    let low = 0
    for (let high = this.parts.length; low < high; ) {
      const middle = (low + high) >>> 1
      if ((this.parts[middle] as Part).at(0, column) < value) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** Some consecutive changes: their records, and their rows. */
class Part {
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
    // Until a part is cleared, its serial numbers have no gaps.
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

  copyRows(from: Part, rows: readonly number[]): this {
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

  /** Gives back room that a large record has left unused. */
  trim(): void {
    const { records } = this
    if (records.buffer.length > 1.125 * records.length) records.buffer = records.finish()
  }
}
