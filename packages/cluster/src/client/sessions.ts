import { randomInt } from 'node:crypto'
import type { RequestId } from '@quorate/core/model'

/**
 * Allocates request ids for writes. Each client session has one request in flight, numbered from 1 (Ongaro
 * 2014, §6.3).
 */
export class Sessions {
  readonly #newClient: () => number
  /** The last request of each session that is not in use. */
  #idle: RequestId[] = []

  constructor(newClient: () => number = () => randomInt(2 ** 48 - 1)) {
    this.#newClient = newClient
  }

  take(): RequestId {
    const { client, sequence } = this.#idle.pop() ?? { client: this.#newClient(), sequence: 0 }
    return { client, sequence: sequence + 1 }
  }

  /**
   * Frees the session of a request that was answered. One without a response may still run, and keeps its
   * session.
   */
  release(requestId: RequestId): void {
    this.#idle.push(requestId)
  }

  /** A request id in a new session, after one has expired. The idle sessions have probably expired too. */
  takeNew(): RequestId {
    this.#idle = []
    return this.take()
  }
}
