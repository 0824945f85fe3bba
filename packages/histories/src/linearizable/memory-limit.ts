import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { UsageError } from '@quorate/primitives/usage-error'

/** The default limit for a search, in addition to the history. */
const defaultSearchBytes = 2 ** 30

/**
 * Estimates of the memory that the program itself takes, and that each byte of a history takes: rather
 * too high.
 */
const programBytes = 100 * 2 ** 20
const bytesPerByte = 14

/** A search always gets up to this much, even if the program itself already takes more than the limit. */
const minSearchBytes = 16 * 2 ** 20

/**
 * Keeps the process within `--limit-memory`, including the history. When the limit is reached, it runs the
 * garbage collector, since V8 by itself would rather let the process grow.
 */
export class MemoryLimit {
  private readonly maxBytes: number | undefined

  /** @param maxBytes undefined for no limit */
  constructor(maxBytes: number | undefined) {
    this.maxBytes = maxBytes
  }

  /**
   * Called before a history is read.
   * @throws UsageError if it would take more memory than allowed
   */
  checkHistory(file: string, historyBytes: number): void {
    const { maxBytes = Number.POSITIVE_INFINITY } = this
    const bytes = bytesPerByte * historyBytes
    const heapBytes = getHeapStatistics().heap_size_limit
    if (bytes > heapBytes) {
      throw new UsageError(
        `${file} needs about ${megabytes(bytes)} of memory, and Node.js allows ${megabytes(heapBytes)}; NODE_OPTIONS=--max-old-space-size=${Math.ceil(bytes / 2 ** 20)} allows more`,
      )
    }
    // Small histories fit into the memory that the program takes anyway.
    if (bytes < programBytes / 2 || programBytes + bytes <= maxBytes) return
    throw new UsageError(
      `${file} needs about ${megabytes(programBytes + bytes)} of memory, and --limit-memory allows ${megabytes(maxBytes)}`,
    )
  }

  /** The memory that is left for a search after the history has been read. */
  searchBytes(): number {
    if (this.maxBytes === undefined) return defaultSearchBytes
    if (2 * usedBytes() > this.maxBytes) collectGarbage()
    const least = Math.min(this.maxBytes, minSearchBytes)
    return Math.max(this.maxBytes - usedBytes(), least)
  }

  /** The heap limit for the process that runs a custom model: it reads the history again. */
  heapBytes(historyCharacters: number): number {
    if (this.maxBytes === undefined) {
      return defaultSearchBytes + 2.5 * programBytes + 40 * historyCharacters
    }
    const least = programBytes + bytesPerByte * historyCharacters
    return Math.max(this.maxBytes - programBytes, least)
  }

  /** Whether the process takes more than allowed, even after a garbage collection. */
  isExceeded(): boolean {
    const most = Math.max(this.maxBytes ?? Number.POSITIVE_INFINITY, programBytes + minSearchBytes)
    if (usedBytes() <= most) return false
    collectGarbage()
    return usedBytes() > most
  }

  /** The reason that is given when a check exceeds the limit. */
  get reason(): string {
    return `it takes more than the ${megabytes(this.maxBytes ?? 0)} of memory allowed`
  }
}

function usedBytes(): number {
  return process.memoryUsage.rss()
}

let garbageCollector: (() => void) | undefined

function collectGarbage(): void {
  if (garbageCollector === undefined) {
    setFlagsFromString('--expose-gc')
    garbageCollector = runInNewContext('gc') as () => void
  }
  garbageCollector()
}

function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MB`
}
