import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'
import type { TraceSource } from '@quorate/simulator/experiments'

/** The number of bytes read at a time, since events are mostly requested in sequence. */
const windowBytes = 1 << 20

/**
 * A file of which only the needed parts are read, so that a trace may be larger than the memory. It stays
 * open as long as the command runs.
 */
class FileSource implements TraceSource {
  readonly length: number
  readonly #file: number
  readonly #window = Buffer.alloc(windowBytes)
  /** The window's offset in the file, and how much of it is in use. */
  #from = 0
  #used = 0

  constructor(file: number, length: number) {
    this.#file = file
    this.length = length
  }

  read(from: number, length: number): Uint8Array {
    if (length > windowBytes) return this.#filled(Buffer.alloc(length), from)
    if (from < this.#from || from + length > this.#from + this.#used) {
      this.#used = this.#filled(this.#window, from).length
      this.#from = from
    }
    const start = from - this.#from
    return this.#window.subarray(start, start + length)
  }

  /** Fills the buffer from this offset of the file; returns the filled part. */
  #filled(buffer: Buffer, from: number): Buffer {
    let filled = 0
    while (filled < buffer.length) {
      const read = readSync(this.#file, buffer, filled, buffer.length - filled, from + filled)
      if (read === 0) break
      filled += read
    }
    return buffer.subarray(0, filled)
  }
}

/** Opens a file. A pipe has no length, and is read to its end at once. */
export function openSource(path: string): TraceSource {
  const file = openSync(path, 'r')
  const status = fstatSync(file)
  if (status.isFile()) return new FileSource(file, status.size)
  try {
    const bytes = readFileSync(file)
    return { length: bytes.length, read: (from, length) => bytes.subarray(from, from + length) }
  } finally {
    closeSync(file)
  }
}
