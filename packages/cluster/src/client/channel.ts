import type { OpenStream, StreamListener } from './link.ts'

/** The kind of call, which decides whether it may be retried. */
type Effect =
  /** Changes nothing. */
  | 'read'
  /** Carries a request id, so retries are deduplicated. */
  | 'write'
  /** A write that has no further effect if it is repeated. */
  | 'idempotent'
  /** Has no request id, so it is retried only if it certainly had no effect. */
  | 'unnamed'

export interface Call {
  /** The path of a method of etcd's API. */
  readonly method: string
  readonly request: Uint8Array
  readonly effect: Effect
  /** Whether a node can answer it without a leader. */
  readonly isLocal?: boolean
  /** Replaces the client's timeout for this call. */
  readonly timeoutMs?: number | undefined
  /** Called for each attempt that has failed but may have had an effect. */
  readonly onUnknownAttempt?: () => void
  /** For error messages: `put handshake`. */
  readonly what: string
}

/** Carries the library's calls to the cluster. */
export interface Channel {
  /**
   * Retries until there is a response or the timeout expires.
   * @throws RefusedError, UnknownOutcomeError or BadRequestError
   */
  call(call: Call): Promise<Uint8Array>
  /** @throws RefusedError or BadRequestError */
  open(method: string, listener: StreamListener): Promise<OpenStream>
  close(): void
}
