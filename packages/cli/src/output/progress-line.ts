/** A command that takes longer than this shows its progress. */
const quietMs = 2_000
const refreshMs = 200

/**
 * One line on stderr that shows the progress of a command, once it has taken two seconds. Only on a
 * terminal.
 */
export class ProgressLine {
  readonly #started = performance.now()
  #shownAt = 0
  #shown = false

  show(text: () => string): void {
    const now = performance.now()
    if (!process.stderr.isTTY || now - this.#started < quietMs) return
    if (now - this.#shownAt < refreshMs) return
    this.#shownAt = now
    this.#shown = true
    // A terminal that does not know its width reports 0.
    const columns = process.stderr.columns || 80
    process.stderr.write(`\r\x1b[K${text().slice(0, columns - 1)}`)
  }

  clear(): void {
    if (this.#shown) process.stderr.write('\r\x1b[K')
    this.#shown = false
  }
}
