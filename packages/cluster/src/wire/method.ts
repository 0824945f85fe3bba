import type { RequestId } from '@quorate/protocol-api'
import { type Encoded, type Message, ProtobufError, Refusal } from '@quorate/state-machines/etcd'

/**
 * An RPC method, independent of the transport. Servers only move bytes; the method authenticates the
 * caller and enforces the limits.
 */
export type Method = UnaryMethod | StreamMethod

/** Methods by gRPC path, such as `/etcdserverpb.KV/Put`. */
export type Methods = ReadonlyMap<string, Method>

export interface Signature {
  readonly request: Message<unknown>
  readonly response: Message<unknown>
}

export interface UnaryMethod extends Signature {
  readonly kind: 'unary'
  /** It never throws. Pass a rejection through `callErrorOf`. */
  answer(request: Uint8Array, caller: Caller): Promise<Uint8Array>
}

export interface StreamMethod extends Signature {
  readonly kind: 'stream'
  open(stream: MessageStream, caller: Caller): StreamHandler
}

/** The context of one call, as the server provides it. */
export interface Caller {
  /** Whether the call comes from our client library, and not over gRPC or HTTP. */
  readonly isLibrary?: boolean
  /** The same object for all calls on a connection. The fair scheduler keeps a queue for each. */
  readonly connection: Connection
  /** A token from `Authenticate`, or the value of an `Authorization` header. */
  readonly token?: string | undefined
  /** The request id. A write that has one is applied once, however often and to whichever node it is sent. */
  readonly name?: RequestId | undefined
  /** Whether the call should fail while this node knows no leader. */
  readonly needsLeader?: boolean
  /** Registers a listener for cancellation by the client. Calls that may block indefinitely use it. */
  onCancel?(listener: () => void): void
  /**
   * Sends a unary response from its pieces, which saves joining them, and frees them. The call's own result is
   * then ignored.
   */
  respondInPieces?(response: Encoded): void
}

export interface Connection {
  /** Response bytes that the client has not read yet. While there are many, further responses wait. */
  readonly unreadBytes: number
  /** The part of them that belongs to streaming calls with their own flow control. It delays no other call. */
  readonly unreadStreamBytes?: number
  /** The common name of the client's certificate, if that was verified. */
  readonly certifiedName?: string | undefined
  /** Once the connection is closed, its queued calls are dropped. */
  readonly isClosed?: boolean
  close(): void
}

/** The sending side of a stream. */
export interface MessageStream {
  /** Backpressure: whether the send buffer is full. `onDrain` reports when there is room again. */
  readonly isFull: boolean
  onDrain(listener: () => void): void
  send(message: Uint8Array): void
  end(error?: CallError): void
}

/** The receiving side of a stream. None of these methods throws. */
export interface StreamHandler {
  message(request: Uint8Array): void
  /** The client has finished sending, but still reads. */
  halfClosed?(): void
  /** The client has disconnected. */
  ended(): void
}

/** The largest message that a server accepts. It exceeds the limit for a request, which has its own error. */
export function maxMessageBytesFor(maxRequestBytes: number): number {
  return maxRequestBytes + (512 << 10)
}

/** The same for the default limit. */
export const maxMessageBytes = maxMessageBytesFor(1.5 * 2 ** 20)

/** The status codes of gRPC that are used here. */
export const codes = {
  canceled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const

/** A failed call: a gRPC status code and a message. */
export class CallError extends Error {
  override readonly name = 'CallError'
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/**
 * Server errors, with the messages that etcd clients match on. Only after `timedOut` may a write have been
 * applied.
 */
export const failures = {
  timedOut: () => new CallError(codes.unavailable, 'etcdserver: request timed out'),
  noLeader: () => new CallError(codes.unavailable, 'etcdserver: no leader'),
  stopped: () => new CallError(codes.unavailable, 'etcdserver: server stopped'),
  tooMany: () => new CallError(codes.resourceExhausted, 'etcdserver: too many requests'),
  tooLarge: () => new CallError(codes.invalidArgument, 'etcdserver: request is too large'),
} as const

export function callErrorOf(error: unknown): CallError {
  if (error instanceof CallError) return error
  if (error instanceof Refusal) return new CallError(error.code, error.message)
  if (error instanceof ProtobufError) return new CallError(codes.invalidArgument, error.message)
  return new CallError(codes.internal, error instanceof Error ? error.message : String(error))
}

/** The names of all status codes, in their order. */
export const codeNames =
  `OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists
  PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal
  Unavailable DataLoss Unauthenticated`.split(/\s+/)
