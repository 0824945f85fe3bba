const firstRetryMs = 20
const lastRetryMs = 1_000
/** The longest pause between two attempts to connect, with jitter. */
export const maxRedialMs = 1.5 * lastRetryMs

/** The exponential backoff between a node's attempts to connect to one peer. */
export class RedialBackoff {
  #retryMs = firstRetryMs

  /**
   * The pause before the next attempt. It has jitter, so that a peer that comes back is not dialled by all others
   * at once.
   * @param jitter a random number from 0 to 1
   */
  nextPauseMs(jitter: number): number {
    const pauseMs = this.#retryMs * (1 + jitter / 2)
    this.#retryMs = Math.min(2 * this.#retryMs, lastRetryMs)
    return pauseMs
  }

  reset(): void {
    this.#retryMs = firstRetryMs
  }
}
