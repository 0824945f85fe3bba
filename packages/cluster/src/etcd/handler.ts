import type { Message } from '@quorate/core/machines/etcd'
import type { Caller, MessageStream, Signature } from '../wire/method.ts'

/** A call that was let in. */
export interface Call {
  readonly caller: Caller
  /**
   * Who calls; empty for nobody. Ask again after any wait.
   * @throws Refusal if the credentials no longer hold
   */
  readonly user: () => string
}

/** Who may call a method while authentication is enabled. The store checks which keys a user may touch. */
export type AccessLevel = 'anybody' | 'users' | 'root'

/** What a method does. `AdmissionControl` makes a `Method` of it. Whatever it throws ends the call. */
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
  /** The client sends no more, and all its messages are dealt with. */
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
