import { NumberRows } from './number-rows.ts'

const bytesPerChunk = 1 << 16

// The location of a string.
const chunkAt = 0
const startAt = 1
const lengthAt = 2

/**
 * Many short byte strings, packed into a few large arrays. A separate array for each would take ten times as
 * much memory as the bytes of a typical command.
 */
export class PackedBytes {
  private readonly chunks: Uint8Array[] = []
  private readonly locations = new NumberRows(3)
  /** The bytes used in the last chunk. Initially there is no chunk, so it counts as full. */
  private used = Number.POSITIVE_INFINITY

  /** Stores a copy under this number. */
  set(number: number, bytes: Uint8Array): void {
    if (this.used + bytes.length > bytesPerChunk) {
      this.chunks.push(new Uint8Array(Math.max(bytesPerChunk, bytes.length)))
      this.used = 0
    }
    this.locations.set(number, chunkAt, this.chunks.length - 1)
    this.locations.set(number, startAt, this.used)
    this.locations.set(number, lengthAt, bytes.length)
    this.chunks.at(-1)?.set(bytes, this.used)
    this.used += bytes.length
  }

  /** Whether these are the bytes stored under this number. */
  isSame(number: number, bytes: Uint8Array): boolean {
    if (this.locations.get(number, lengthAt) !== bytes.length) return false
    const start = this.locations.get(number, startAt)
    const chunk = this.chunks[this.locations.get(number, chunkAt)] as Uint8Array
    // Compares in place, because creating a view of the chunk takes longer than comparing a typical command.
    for (let i = 0; i < bytes.length; i++) if (chunk[start + i] !== bytes[i]) return false
    return true
  }
}
