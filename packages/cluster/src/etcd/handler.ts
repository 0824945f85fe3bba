import type { Message } from '@quorate/state-machines/etcd'
import type { Caller, MessageStream, Signature } from '../wire/method.ts'

/** An admitted, authenticated call. */
export interface Call {
  readonly caller: Caller
  /**
   * The user name; empty for an anonymous caller. Call it again after every `await`.
   * @throws Refusal if the credentials are no longer valid
   */
  readonly user: () => string
}

/** Who may call a method while authentication is enabled. The store checks which keys a user may touch. */
export type AccessLevel = 'anybody' | 'users' | 'root'

/**
 * The implementation of a method. `AdmissionControl` wraps it in a `Method`. Anything it throws fails the
 * call.
 */
export type Handler = UnaryHandler | StreamingHandler
export type Handlers = { readonly [path: string]: Handler }

export interface UnaryHandler extends Signature {
  readonly kind: 'unary'
  readonly access: AccessLevel
  answer(request: Uint8Array, call: Call): Promise<Uint8Array>
}

export interface StreamingHandler extends Signature {
  readonly kind: 'stream'
  readonly access: AccessLevel
  open(stream: MessageStream, call: Call): StreamSession
}

export interface StreamSession {
  message(request: Uint8Array): unknown
  /** The client has finished sending, and all its messages have been handled. */
  halfClosed?(): void
  ended?(): void
}

type Reply<T> = Partial<NoInfer<T>> | Uint8Array

/** @param answer returns the response, encoded or not */
export function unary<Request, Response>(
  access: AccessLevel,
  request: Message<Request>,
  response: Message<Response>,
  answer: (
    request: Request,
    call: Call,
    encoded: Uint8Array,
  ) => Reply<Response> | Promise<Reply<Response>>,
): UnaryHandler {
  return {
    kind: 'unary',
    access,
    request,
    response,
    answer: async (encoded, call) => {
      const reply = await answer(request.decode(encoded), call, encoded)
      return reply instanceof Uint8Array ? reply : response.encode(reply)
    },
  }
}

export function streaming(
  access: AccessLevel,
  request: Message<unknown>,
  response: Message<unknown>,
  open: StreamingHandler['open'],
): StreamingHandler {
  return { kind: 'stream', access, request, response, open }
}
