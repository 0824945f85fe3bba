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
  AccessLevel,
  Call,
  Handler,
  StreamingHandler,
  StreamSession,
  UnaryHandler,
} from './handler.ts'
import type { CallCounts } from './metrics.ts'

interface OpenStream {
  readonly caller: Caller
  end(error?: CallError): void
}

/** Admission control for gRPC, HTTP and library calls: limits, authentication, metrics. */
export class AdmissionControl {
  /** Unary calls in flight. */
  running = 0
  /** While `draining`, new streams are refused. Once `closed`, all calls are. */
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
    const { scheduler } = this.#backend
    const startMs = performance.now()
    let code = 0
    let isAdmitted = false
    this.running += 1
    counts.started += 1
    try {
      this.#checkLeader(caller)
      this.#admit(caller, request.length)
      isAdmitted = true
      const call = await this.#authorize(handler.access, caller)
      return await scheduler.run(caller.connection, 'reads', () => handler.answer(request, call))
    } catch (error) {
      const failure = callErrorOf(error)
      code = failure.code
      throw failure
    } finally {
      if (isAdmitted) scheduler.release(caller.connection, request.length)
      this.running -= 1
      counts.count(code, performance.now() - startMs)
    }
  }

  /** A stream is checked only when it opens. After that it survives a short election, as in etcd. */
  #checkLeader({ needsLeader }: Caller): void {
    if (needsLeader && this.state !== 'closed' && this.#backend.nodeStatus.leader === undefined)
      throw failures.noLeader()
  }

  #admit({ connection }: Caller, bytes: number): void {
    if (this.state === 'closed') throw failures.stopped()
    if (bytes > this.#backend.limits.maxRequestBytes) throw failures.tooLarge()
    this.#backend.scheduler.admit(connection, bytes)
  }

  #authorize(access: AccessLevel, caller: Caller): Call | Promise<Call> {
    if (access === 'anybody') return { caller, user: () => '' }
    const { store } = this.#backend
    const check = (call: Call): Call | Promise<Call> => {
      store.rightsOf(call.user())
      if (access === 'users') return call
      // Not all root calls go through the log, so check against the latest accounts with a linearizable
      // read.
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
    sink: MessageStream,
    caller: Caller,
  ): StreamHandler {
    const { scheduler } = this.#backend
    const { connection } = caller
    let session: StreamSession | undefined
    const stream = {
      caller,
      get isFull() {
        return sink.isFull
      },
      onDrain: (listener: () => void) => sink.onDrain(listener),
      send: (message: Uint8Array) => isOpen() && sink.send(message),
      end: (error?: CallError) => {
        if (!this.streams.delete(stream)) return
        counts.count(error?.code ?? 0)
        session?.ended?.()
        sink.end(error)
      },
    }
    const isOpen = () => this.streams.has(stream)
    const fail = (error: unknown) => stream.end(callErrorOf(error))
    this.streams.add(stream)
    counts.started += 1
    const opened = (async () => {
      if (this.state !== 'open') throw failures.stopped()
      this.#checkLeader(caller)
      const call = await this.#authorize(handler.access, caller)
      if (isOpen()) session = handler.open(stream, call)
    })().catch(fail)
    const take = async (request: Uint8Array) => {
      this.#admit(caller, request.length)
      try {
        await opened
        await scheduler.run(connection, 'reads', () => isOpen() && session?.message(request))
      } finally {
        scheduler.release(connection, request.length)
      }
    }
    let allTaken = opened
    return {
      message: (request) => {
        const taken = take(request).catch(fail)
        allTaken = allTaken.then(() => taken)
      },
      halfClosed: () => void allTaken.then(() => session?.halfClosed?.()),
      ended: () => stream.end(),
    }
  }
}
