import { addAll } from '@quorate/primitives/long-lists'
import { Reader } from '@quorate/protocol-api/contract/schema/reader'
import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { type Change, noChange, writeChange, writeTombstone } from './change.ts'
import { beforeAt, Chunk, endAt, revisionAt, serialAt, untilAt } from './change-chunk.ts'
import type { KeyRange } from './key-range.ts'
import type { KeyValue } from './messages.ts'

/** The size at which a chunk is full. Compaction clears one chunk at a time. */
const chunkBytes = 64 << 10
/** A chunk has room beyond that for the record that fills it. `Chunk.trim` leaves this much unused. */
const maxSpareBytes = chunkBytes / 8
/** The approximate overhead of a change besides its record: its row, and its key's slot in an index. */
export const overheadBytes = 100

/** Chunks, each with the number of rows that it had at one moment. */
type View = readonly { readonly chunk: Chunk; readonly length: number }[]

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
  private readonly unmarked: Chunk[] = []
  /** The index of the chunk that was found last. */
  private recent = 0

  /** Returns its serial number. */
  append(change: KeyValue, before: number): number {
    this.chunkWith(before)?.supersede(before, change.modRevision)
    const chunk = this.chunkWithRoom()
    writeChange(chunk.records, change)
    return this.addRow(chunk, change, before, chunk.records.length)
  }

  /** An empty list whose serial numbers continue this one's, for `appendList`. */
  continuation(): ChangeList {
    const list = new ChangeList()
    list.nextSerial = this.nextSerial
    return list
  }

  /** Appends a continuation. The changes that it replaces are marked later, by `markSuperseded`. */
  appendList({ chunks, bytes, nextSerial }: ChangeList): void {
    this.chunks.at(-1)?.trim()
    addAll(this.chunks, chunks)
    addAll(this.unmarked, chunks)
    this.bytes += bytes
    this.nextSerial = nextSerial
  }

  /** Marks the changes that one appended chunk replaces, which a compaction needs. Returns whether there was one. */
  markSuperseded(): boolean {
    const chunk = this.unmarked.pop()
    if (chunk === undefined) return false
    for (let row = 0; row < chunk.length; row += 1) {
      const before = chunk.at(row, beforeAt)
      this.chunkWith(before)?.supersede(before, chunk.at(row, revisionAt))
    }
    return true
  }

  /**
   * Appends a tombstone of a bulk deletion to a continuation, without making objects or strings. Returns its
   * serial number.
   * @param span contains all keys of the deletion
   */
  appendTombstone(
    keys: Uint8Array,
    start: number,
    end: number,
    before: number,
    revision: number,
    span: KeyRange,
  ): number {
    const chunk = this.chunkWithRoom()
    const isAllInSpan = chunk.length === 0 || chunk.span === span
    const startBytes = chunk.records.length
    writeTombstone(chunk.records, keys, start, end, revision)
    this.bytes += chunk.records.length - startBytes + overheadBytes
    chunk.addRow(this.nextSerial, before, revision, revision, chunk.records.length)
    if (isAllInSpan) chunk.span = span
    return this.nextSerial++
  }

  /** Whether a change has the lease with this `leaseSuffix`. */
  hasLease(serial: number, suffix: Uint8Array): boolean {
    const chunk = this.chunkWith(serial) as Chunk
    if (!chunk.hasLeases) return suffix.length === 1
    const start = chunk.at(chunk.rowOf(serial) as number, endAt) - suffix.length
    const { buffer } = chunk.records
    for (let index = suffix.length - 1; index >= 0; index -= 1)
      if (buffer[start + index] !== suffix[index]) return false
    return true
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

  /** The changes from a revision on, without those that a compaction has made obsolete. See `MvccHistory.from`. */
  walk(
    revision: number,
    compacted: number,
    isWanted?: (span: KeyRange) => boolean,
  ): Generator<Change, void> {
    const view = this.viewFrom(Math.max(0, this.chunksBelow(revisionAt, revision) - 1))
    return changesIn(view, revision, compacted, isWanted)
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

  /** The same records without copying. Each chunk gives at least one run, so that a caller can pause in a compacted part. */
  runs(compacted: number): Generator<Uint8Array, void> {
    return runsIn(this.viewFrom(0), compacted)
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

  private viewFrom(number: number): View {
    return this.chunks.slice(number).map((chunk) => ({ chunk, length: chunk.length }))
  }

  /** A new chunk is empty, so it must get a row before anything is looked up. */
  private chunkWithRoom(): Chunk {
    const last = this.chunks.at(-1)
    if (last !== undefined && last.records.length < chunkBytes) return last
    last?.trim()
    // The first chunk begins small, since most simulated stores stay so. Later ones seldom have to grow.
    const chunk = last === undefined ? new Chunk(0, 1) : chunkLike(last)
    this.chunks.push(chunk)
    return chunk
  }

  /** The only chunk that can have this change. */
  private chunkWith(serial: number): Chunk | undefined {
    if (serial < 0) return undefined
    const { chunks } = this
    // The same change is often looked up twice, and neighbouring keys were often written together.
    const recent = chunks[this.recent]
    if (recent && serial >= recent.firstSerial && serial < recent.firstSerial + recent.length)
      return recent
    let low = 0
    for (let high = chunks.length; low < high; ) {
      const middle = (low + high) >>> 1
      if ((chunks[middle] as Chunk).firstSerial <= serial) low = middle + 1
      else high = middle
    }
    this.recent = Math.max(0, low - 1)
    return low === 0 ? undefined : chunks[low - 1]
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

/** An empty chunk with room for records of the size that this full one has. */
function chunkLike({ records, length }: Chunk): Chunk {
  const spareBytes = Math.min(maxSpareBytes, 1_024 + Math.ceil(records.length / length))
  return new Chunk(chunkBytes + spareBytes, length + 16)
}

function* runsIn(view: View, compacted: number): Generator<Uint8Array, void> {
  for (const { chunk, length } of view) {
    for (let row = 0; row < length; ) {
      const end = chunk.endOfKeptRun(row, length, compacted, Number.POSITIVE_INFINITY)
      if (end > row || row === 0) yield chunk.recordsOf(row, end)
      row = end + 1
    }
  }
}

/** It is not nested in `walk`, since V8 makes a new prototype for each generator function, and watches call it often. */
function* changesIn(
  view: View,
  revision: number,
  compacted: number,
  isWanted?: (span: KeyRange) => boolean,
): Generator<Change, void> {
  for (const { chunk, length } of view) {
    const isSkipped =
      chunk.span && isWanted && (chunk.at(0, revisionAt) < revision || !isWanted(chunk.span))
    if (isSkipped) continue
    for (let row = chunk.rowsBelow(revisionAt, revision); row < length; row += 1)
      if (chunk.isKept(row, compacted)) yield chunk.change(row)
  }
}
