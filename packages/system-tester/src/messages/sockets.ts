/**
 * What a host of a system and the harness tell each other about TCP, as one JSON object per line. A process gives
 * positive numbers to the sockets that it connects, and the harness gives negative ones to those that it accepts.
 */

/** The name of a host in a call or an event, if the program used a loopback address. */
export const localhost = 'localhost'

/** What a process asks of its kernel. */
export type SocketCall =
  | { readonly type: 'listen' | 'unlisten'; readonly port: number }
  | {
      readonly type: 'connect'
      readonly socket: number
      /** A host's name, or `localhost` for whichever host listens on the port. */
      readonly host: string
      readonly port: number
      readonly localPort: number
    }
  /** The data is in base64. */
  | { readonly type: 'write'; readonly socket: number; readonly data: string }
  /** `end` sends a FIN. `close` also does, and gives the socket up, so that further data is answered with a reset. */
  | { readonly type: 'end' | 'close' | 'reset'; readonly socket: number }
  /** The program has read this many more bytes, which the peer may now replace. */
  | { readonly type: 'window'; readonly socket: number; readonly bytes: number }
  /** Whether data has arrived that the program has not read. It decides how a kill ends the connection. */
  | { readonly type: 'unread'; readonly socket: number; readonly hasData: boolean }
  | ({ readonly type: 'keep-alive'; readonly socket: number } & KeepAlive)
  | LockState

/** A database says this whenever it changes. A session is named by its socket. */
export interface LockState {
  readonly type: 'locks'
  readonly socket: number
  readonly hasAdvisoryLock: boolean
  /** The sessions for whose locks it waits. */
  readonly blockers: readonly number[]
}

/** The options of TCP that decide when a silent peer counts as dead. */
export interface KeepAlive {
  /** The silence before the first probe. With 0, there are no probes. */
  readonly idleMicros: number
  /** Node.js cannot set the other three. */
  readonly intervalMicros?: number
  readonly probes?: number
  /** Linux's `TCP_USER_TIMEOUT`. Unless it is 0, it replaces the limits on the numbers of probes and of retransmissions. */
  readonly userTimeoutMicros?: number
}

/** What a kernel tells its process. After an error or a `close`, a socket gets no more events. */
export type SocketEvent =
  | {
      readonly type: 'accept'
      readonly socket: number
      readonly port: number
      /** The peer's name, or `localhost` if it connected to that. */
      readonly host: string
      readonly peerPort: number
    }
  | { readonly type: 'connected' | 'end'; readonly socket: number }
  /** Writes that arrive together, each in base64. */
  | { readonly type: 'data'; readonly socket: number; readonly writes: readonly string[] }
  | { readonly type: 'window'; readonly socket: number; readonly bytes: number }
  | { readonly type: 'error'; readonly socket: number; readonly code: SocketErrorCode }

export type SocketErrorCode = 'ECONNREFUSED' | 'ECONNRESET' | 'ETIMEDOUT'
