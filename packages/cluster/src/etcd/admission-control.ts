import {
  type CallError,
  type Caller,
  callErrorOf,
  failures,
  type MessageStream,
  type Method,
  type StreamHandler,
} from '../wire/method.ts'
import type { Authenticator } from './authenticator.ts'
import type { Backend } from './backend.ts'
import type {
  Audience,
  Call,
  Conversation,
  Handler,
  StreamingHandler,
  UnaryHandler,
} from './handler.ts'
import type { CallCounts } from './metrics.ts'

/** The same limit as etcd's. */
const maxRequestBytes = 1.5 * (1 << 20)

interface OpenStream {
  readonly caller: Caller
  end(error?: CallError): void
}

/** Every call of every door passes here: it is counted, held to the limits, and its caller is identified. */
export class Reception {
  /** Unary calls without an answer yet. */
  running = 0
  /** While `draining` it takes no new streams, and once `closed` nothing. */
  state: 'open' | 'draining' | 'closed' = 'open'
  readonly streams = new Set<OpenStream>()
  readonly #backend: Backend
  readonly #authenticator: Authenticator

  constructor(backend: Backend, authenticator: Authenticator) {
    this.#backend = backend
    this.#authenticator = authenticator
  }

  methodOf(handler: Handler, counts: CallCounts): Method {
    const { request, response } = handler
    return handler.kind === 'unary'
      ? {
          kind: 'unary',
          request,
          response,
          answer: (bytes, caller) => this.#answer(handler, counts, bytes, caller),
        }
      : {
          kind: 'stream',
          request,
          response,
          open: (stream, caller) => this.#open(handler, counts, stream, caller),
        }
  }

  async #answer(
    handler: UnaryHandler,
    counts: CallCounts,
    request: Uint8Array,
    caller: Caller,
  ): Promise<Uint8Array> {
    const { turns } = this.#backend
    const startMs = performance.now()
    let code = 0
    let isAdmitted = false
    this.running += 1
    try {
      this.#admit(caller, request.length)
      isAdmitted = true
      const call = await this.#letIn(handler.audience, caller)
      return await turns.take(caller.connection, 'reads', () => handler.answer(request, call))
    } catch (error) {
      const failure = callErrorOf(error)
      code = failure.code
      throw failure
    } finally {
      if (isAdmitted) turns.release(caller.connection, request.length)
      this.running -= 1
      counts.count(code, performance.now() - startMs)
    }
  }

  #admit({ connection, needsLeader }: Caller, bytes: number): void {
    if (this.state === 'closed') throw failures.stopped()
    if (bytes > maxRequestBytes) throw failures.tooLarge()
    if (needsLeader && this.#backend.standing.leader === undefined) throw failures.noLeader()
    this.#backend.turns.admit(connection, bytes)
  }

  #letIn(audience: Audience, caller: Caller): Call | Promise<Call> {
    if (audience === 'anybody') return { caller, user: () => '' }
    const { store } = this.#backend
    const check = (call: Call): Call | Promise<Call> => {
      store.rightsOf(call.user())
      if (audience === 'users') return call
      // Not all of these calls go through the log, so the latest accounts are asked here.
      return this.#backend.read(call, () => {
        store.rightsOf(call.user()).demandRoot()
        return call
      })
    }
    const identified = this.#authenticator.identify(caller)
    return identified instanceof Promise ? identified.then(check) : check(identified)
  }

  #open(
    handler: StreamingHandler,
    counts: CallCounts,
    door: MessageStream,
    caller: Caller,
  ): StreamHandler {
    const { turns } = this.#backend
    const { connection } = caller
    let conversation: Conversation | undefined
    const stream = {
      caller,
      get isFull() {
        return door.isFull
      },
      onDrain: (listener: () => void) => door.onDrain(listener),
      send: (message: Uint8Array) => isOpen() && door.send(message),
      end: (error?: CallError) => {
        if (!this.streams.delete(stream)) return
        counts.count(error?.code ?? 0)
        conversation?.ended?.()
        door.end(error)
      },
    }
    const isOpen = () => this.streams.has(stream)
    const fail = (error: unknown) => stream.end(callErrorOf(error))
    this.streams.add(stream)
    const opened = (async () => {
      if (this.state !== 'open') throw failures.stopped()
      const call = await this.#letIn(handler.audience, caller)
      if (isOpen()) conversation = handler.open(stream, call)
    })().catch(fail)
    const take = async (request: Uint8Array) => {
      this.#admit(caller, request.length)
      try {
        await opened
        await turns.take(connection, 'reads', () => isOpen() && conversation?.message(request))
      } finally {
        turns.release(connection, request.length)
      }
    }
    let allTaken = opened
    return {
      message: (request) => {
        const taken = take(request).catch(fail)
        allTaken = allTaken.then(() => taken)
      },
      halfClosed: () => void allTaken.then(() => conversation?.halfClosed?.()),
      ended: () => stream.end(),
    }
  }
}
