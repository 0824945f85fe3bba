import { crc32 } from 'node:zlib'

const blockBytes = 64 << 10

/**
 * The CRC-32 of each block of a file, held in memory. The file's own checksum covers the whole file, so it
 * cannot vouch for a part that is read from it later.
 */
export class BlockChecksums {
  /** The length of the file. */
  size = 0
  readonly #checksums: number[] = []

  /** Takes the file's next bytes. */
  add(chunk: Uint8Array): void {
    for (let start = 0; start < chunk.length; ) {
      const block = Math.floor(this.size / blockBytes)
      const part = chunk.subarray(start, start + (block + 1) * blockBytes - this.size)
      this.#checksums[block] = crc32(part, this.#checksums[block] ?? 0)
      start += part.length
      this.size += part.length
    }
  }

  /** The range of whole blocks that contains the bytes from `start` to `end`. */
  blocksAround(start: number, end: number): { readonly start: number; readonly end: number } {
    return {
      start: start - (start % blockBytes),
      end: Math.min(this.size, Math.ceil(end / blockBytes) * blockBytes),
    }
  }

  /** Whether these are the bytes of a range that `blocksAround` returned. */
  matches(
    bytes: Uint8Array,
    { start, end }: { readonly start: number; readonly end: number },
  ): boolean {
    if (bytes.length !== end - start) return false
    for (let offset = 0; offset < bytes.length; offset += blockBytes) {
      const checksum = crc32(bytes.subarray(offset, offset + blockBytes))
      if (checksum !== this.#checksums[(start + offset) / blockBytes]) return false
    }
    return true
  }
}
