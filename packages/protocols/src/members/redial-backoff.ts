const firstRetryMs = 20
/**
 * With jitter, this stays well below Raft's default election timeout. So if all initial members of a cluster that has
 * grown are emptied, a running survivor reaches them before they elect a leader.
 */
const lastRetryMs = 400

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
