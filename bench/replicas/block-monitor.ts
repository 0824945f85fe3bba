import { readFileSync } from 'node:fs'

const tickMs = 5

/**
 * Finds the most processor time that this thread has used between two ticks of a timer. Unlike the event-loop delay, that
 * hardly depends on the load of the machine. It needs Linux.
 */
export class BlockMonitor {
  #maxMs = 0
  #lastMs = threadTimeMs()

  constructor() {
    setInterval(() => this.#tick(), tickMs).unref()
  }

  /** The longest block since the last call. */
  takeMaxMs(): number {
    this.#tick()
    const maxMs = this.#maxMs
    this.#maxMs = 0
    return maxMs
  }

  #tick(): void {
    const nowMs = threadTimeMs()
    this.#maxMs = Math.max(this.#maxMs, nowMs - this.#lastMs)
    this.#lastMs = nowMs
  }
}

export function threadTimeMs(): number {
  return Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'utf8'), 10) / 1e6
}
