import { type Message, ProtobufError, Refusal } from '@quorate/core/machines/etcd'
import type { RequestId } from '@quorate/core/model'

/**
 * What a client can call, through any door. A door only moves bytes. The method checks who calls, and keeps to
 * the limits.
 */
export type Method = UnaryMethod | StreamMethod

/** Methods by their path in gRPC: `/etcdserverpb.KV/Put`. */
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

/** What a door knows about one call. */
export interface Caller {
  /** The same object for all calls of a connection. Connections take turns. */
  readonly connection: Connection
  /** A token from `Authenticate`, or the value of an `Authorization` header. */
  readonly token?: string | undefined
  /** A write with a name runs once, however often and wherever it is sent. */
  readonly name?: RequestId | undefined
  /** Whether the call should fail while this node knows no leader. */
  readonly needsLeader?: boolean
  /** Asks to be told when the client stops waiting. Calls that may wait for ever use it. */
  onCancel?(listener: () => void): void
}

export interface Connection {
  /** Bytes of answers that the client has not taken yet. Its further answers wait while these are many. */
  readonly unreadBytes: number
  /** The common name of the client's certificate, if that was verified. */
  readonly certifiedName?: string | undefined
  /** Once it is closed, its calls that still wait for their turn are dropped. */
  readonly isClosed?: boolean
  close(): void
}

/** The answering side of a stream. */
export interface MessageStream {
  /** Whether the client reads too slowly for more. `onDrain` tells when it can take more again. */
  readonly isFull: boolean
  onDrain(listener: () => void): void
  send(message: Uint8Array): void
  end(error?: CallError): void
}

/** The listening side of a stream. None of these throws. */
export interface StreamHandler {
  message(request: Uint8Array): void
  /** The client sends no more, but still reads. */
  halfClosed?(): void
  /** The client has gone. */
  ended(): void
}

/** The longest message that a door takes. It is above the limit for a request, which has its own error. */
export const maxMessageBytes = 2 << 20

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

/** Why a call failed: a status code of gRPC, and a text. */
export class CallError extends Error {
  override readonly name = 'CallError'
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }
}

/** Failures of a node, in the words that clients of etcd look for. Only after `timedOut` may a write have happened. */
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
