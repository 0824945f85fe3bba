import type { OpenStream, StreamListener } from './link.ts'

/** What a call does, which decides whether it may be sent again. */
type Effect =
  /** Doing it twice does no harm. */
  | 'read'
  /** It goes through the log under a name, so it runs once however often it is sent. */
  | 'write'
  /** It has no name, so it is sent again only if it certainly was not done. */
  | 'unnamed'

export interface Call {
  /** The path of a method of etcd's API. */
  readonly method: string
  readonly request: Uint8Array
  readonly effect: Effect
  /** Whether a node can answer it without a leader. */
  readonly isLocal?: boolean
  /** For error messages: `put greeting`. */
  readonly what: string
}

/** The way from the library to the cluster. */
export interface Channel {
  /**
   * Tries until there is a response or the time is over.
   * @throws RefusedError, UnknownOutcomeError or BadRequestError
   */
  call(call: Call): Promise<Uint8Array>
  /** @throws RefusedError or BadRequestError */
  open(method: string, listener: StreamListener): Promise<OpenStream>
  close(): void
}
