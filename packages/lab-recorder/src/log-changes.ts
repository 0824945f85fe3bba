import type { LogCell, LogSummary, Micros } from '@quorate/protocol-api'
import type { RecordedLog } from './recording.ts'

/** A window starts with at most this many entries from the end of the log. */
const maxEntries = 24
/**
 * The number of uncommitted entries that are compared at each step. All are compared if the log changes other
 * than by appending.
 */
const fewEntries = 32

/** Records one node's log as a sequence of changes. */
export class LogChanges {
  recorded: RecordedLog[] = []
  #cells = new Map<number, LogCell>()
  #firstIndex = 1
  #lastIndex = 0
  #committedIndex = 0

  /** Starts a new window with the current log. */
  begin(log: LogSummary | undefined, atMicros: Micros): void {
    // A node that is down keeps the log that it had.
    const shown = log ?? this.#known()
    this.recorded = []
    if (!shown) return
    this.#cells = new Map()
    this.#firstIndex = Math.max(shown.firstIndex, shown.lastIndex - maxEntries + 1)
    this.#lastIndex = this.#firstIndex - 1
    this.#committedIndex = 0
    this.observe(shown, atMicros)
  }

  #known(): LogSummary | undefined {
    if (this.recorded.length === 0) return undefined
    const cells = this.#cells
    return {
      firstIndex: this.#firstIndex,
      lastIndex: this.#lastIndex,
      committedIndex: this.#committedIndex,
      cell: (index) => cells.get(index) as LogCell,
    }
  }

  /** Records what has changed since the last call. */
  observe(log: LogSummary, atMicros: Micros): void {
    const firstIndex = Math.max(log.firstIndex, Math.min(this.#firstIndex, log.lastIndex + 1))
    const { lastIndex, committedIndex } = log
    // A snapshot may have replaced entries that this node never had.
    const keep = Math.max(firstIndex - 1, this.#unchangedUpTo(log, firstIndex))
    const isSame =
      keep === this.#lastIndex &&
      lastIndex === keep &&
      committedIndex === this.#committedIndex &&
      firstIndex === this.#firstIndex
    if (isSame && this.recorded.length > 0) return
    const added: LogCell[] = []
    for (let index = keep + 1; index <= lastIndex; index += 1) {
      const cell = log.cell(index)
      this.#cells.set(index, cell)
      added.push(cell)
    }
    this.#firstIndex = firstIndex
    this.#lastIndex = lastIndex
    this.#committedIndex = committedIndex
    this.recorded.push({ atMicros, firstIndex, keep, added, committedIndex })
  }

  /** The index up to which the log is unchanged. Committed entries are assumed not to change. */
  #unchangedUpTo(log: LogSummary, firstIndex: number): number {
    const end = Math.min(this.#lastIndex, log.lastIndex)
    const start = Math.max(firstIndex, Math.min(this.#committedIndex, end) + 1)
    const isLonger = log.lastIndex >= this.#lastIndex && this.#isSame(log, this.#lastIndex)
    const isCommitted = log.committedIndex !== this.#committedIndex
    const last = isLonger && !isCommitted ? Math.min(end, start + fewEntries) : end
    for (let index = start; index <= last; index += 1) {
      if (!this.#isSame(log, index)) return index - 1
    }
    return end
  }

  #isSame(log: LogSummary, index: number): boolean {
    if (index < log.firstIndex) return true
    const cell = log.cell(index)
    const known = this.#cells.get(index)
    return known !== undefined && known.period === cell.period && known.text === cell.text
  }
}
