import { randomInt } from 'node:crypto'
import type { RequestId } from '@quorate/protocol-api'
import { BadRequestError } from './client-errors.ts'

/**
 * The request that opens a session: a `LeaseRevokeRequest` for lease 0, which never exists. So it goes through the
 * log and changes nothing, needs no permission, and nodes of every release understand it.
 */
export const openingRequest = new Uint8Array()

/** The first request id of a new session. */
export function newSession(): RequestId {
  return { client: randomInt(2 ** 48 - 1), sequence: 1 }
}

export function nextRequestId({ client, sequence }: RequestId): RequestId {
  return { client, sequence: sequence + 1 }
}

/** Whether a request creates its session. It must not be sent again after an attempt with an unknown outcome. */
export function isFirstRequest({ sequence }: RequestId): boolean {
  return sequence === 1
}

/**
 * The sessions of one client or node. Each has one write in flight (Ongaro 2014, §6.3).
 *
 * The cluster refuses the requests of a session that has expired, except for request 1, which it takes for a
 * new client's. So request 1 never enters the log twice. A session is then created at most once, and a retry
 * finds either its earlier result or no session, however small `maxSessions` is and however late the retry.
 * To keep writes retryable, request 1 is normally `openingRequest`.
 */
export class Sessions {
  /** The last request of each session that is not in use. */
  #idle: RequestId[] = []

  /**
   * Runs a write at most once.
   * @param open commits `openingRequest`, with a `newSession` for each attempt, and returns the id that succeeded
   * @param send returns undefined if the session has expired and no attempt can have been applied
   */
  async write(
    open: () => Promise<RequestId>,
    send: (requestId: RequestId) => Promise<Uint8Array | undefined>,
  ): Promise<Uint8Array> {
    const idle = this.#idle.pop()
    let requestId = nextRequestId(idle ?? (await open()))
    for (let mayReopen = idle !== undefined; ; mayReopen = false) {
      try {
        const response = await send(requestId)
        if (response !== undefined) {
          this.#idle.push(requestId)
          return response
        }
      } catch (error) {
        // After any other error the write may still run, and keeps its session.
        if (error instanceof BadRequestError) this.#idle.push(requestId)
        throw error
      }
      // The idle sessions have probably expired too.
      this.#idle = []
      // If even a new session expires before its first write, there are more writers than sessions. The write
      // then goes as request 1, which cannot expire, and does without retries.
      requestId = mayReopen ? nextRequestId(await open()) : newSession()
    }
  }
}
