import { connect, isIP, type Socket } from 'node:net'
import { type ConnectionOptions, connect as connectSecurely, type TLSSocket } from 'node:tls'
import { decode } from '@quorate/protocol-api'
import { connectionOptions } from '../network/address.ts'
import { FrameDecoder } from '../network/frame-decoder.ts'
import { FrameBatch } from '../wire/frame-batch.ts'
import { ClientFrame, NodeFrame, wireVersion } from '../wire/frames.ts'
import { CallError, type Caller, codes } from '../wire/method.ts'
import type { EndpointAddress } from './endpoint-address.ts'

export interface StreamListener {
  message(body: Uint8Array): void
  /** Called once, unless the stream was closed from this side. */
  ended(error: CallError | undefined): void
}

export interface OpenStream {
  /** Its connection; undefined for a stream to a node in this process. */
  readonly link?: Link
  send(body: Uint8Array): void
  close(): void
}

export type CallOptions = Pick<Caller, 'name' | 'needsLeader'>

interface Waiting {
  readonly deadlineMs: number
  resolve(body: Uint8Array): void
  reject(error: CallError): void
}

/** How often calls are checked for timeouts. One shared timer is cheaper than one per call. */
const sweepMs = 25
const hint = ' (is this a client port of Quorate, and do the TLS settings match?)'
const maxHandshakeBytes = 1_024

/** One connection of the library to one node. It keeps the process alive only while something waits on it. */
export class Link {
  readonly #name: string
  readonly #socket: Socket
  readonly #batch: FrameBatch<ClientFrame>
  readonly #decoder = new FrameDecoder(maxHandshakeBytes)
  readonly #calls = new Map<number, Waiting>()
  readonly #streams = new Map<number, StreamListener>()
  #lastId = 0
  #lastReceivedMs = performance.now()
  #sweep: NodeJS.Timeout | undefined
  #loss: CallError | undefined

  constructor({ name, host, port, isSecure }: EndpointAddress, tls: ConnectionOptions | undefined) {
    this.#name = name
    const target = { host, port, ...connectionOptions }
    const socket =
      tls || isSecure
        ? connectSecurely({ ...(isIP(host) === 0 && { servername: host }), ...tls, ...target })
        : connect(target)
    this.#socket = socket.setNoDelay().unref()
    this.#batch = new FrameBatch(socket, ClientFrame)
    socket.on('data', (chunk: Buffer) => this.#feed(chunk))
    socket.on('error', ({ code, reason, message }: NodeJS.ErrnoException & { reason?: string }) => {
      const isTlsError =
        (socket as TLSSocket).authorizationError || (this.#isNew && code?.startsWith('ERR_SSL_'))
      if (isTlsError) this.close(`TLS failed: ${reason ?? message}`, codes.permissionDenied)
      else this.close(code === 'ECONNREFUSED' ? 'nothing listens there' : message)
    })
    socket.on('close', () => this.close(`the connection was closed${this.#isNew ? hint : ''}`))
  }

  /** Whether the handshake is still in progress. */
  get #isNew(): boolean {
    return this.#decoder.maxBytes === maxHandshakeBytes
  }

  get isLost(): boolean {
    return this.#loss !== undefined
  }

  get hasStreams(): boolean {
    return this.#streams.size > 0
  }

  /** The time since the node last sent anything. */
  get silentMs(): number {
    return performance.now() - this.#lastReceivedMs
  }

  get unsentBytes(): number {
    return this.#batch.unsentBytes
  }

  /** Performs the handshake, which must succeed before anything else is sent. */
  async greet(timeoutMs: number, maxAnswerBytes: number): Promise<void> {
    this.#lastId += 1
    await this.#request({ kind: 'hello', id: this.#lastId, version: wireVersion }, timeoutMs)
    this.#decoder.maxBytes = maxAnswerBytes
  }

  useToken(token: string): void {
    this.#batch.add({ kind: 'token', token })
  }

  /** @throws CallError */
  call(
    method: string,
    body: Uint8Array,
    timeoutMs: number,
    { name, needsLeader = false }: CallOptions = {},
  ): Promise<Uint8Array> {
    this.#lastId += 1
    return this.#request(
      { kind: 'call', id: this.#lastId, method, name, needsLeader, body },
      timeoutMs,
    )
  }

  /** @throws CallError if the connection is lost */
  open(method: string, listener: StreamListener): OpenStream {
    if (this.#loss) throw this.#loss
    this.#lastId += 1
    const id = this.#lastId
    this.#streams.set(id, listener)
    this.#socket.ref()
    this.#batch.add({ kind: 'open', id, method })
    return {
      link: this,
      send: (body) => this.#batch.add({ kind: 'message', id, body }),
      close: () => {
        if (this.#removeStream(id)) this.#batch.add({ kind: 'close', id })
      },
    }
  }

  /** Fails all calls and streams. */
  close(reason: string, code: number = codes.unavailable): void {
    if (this.#loss) return
    this.#loss = new CallError(code, `${this.#name}: ${reason}`)
    this.#socket.destroy()
    clearInterval(this.#sweep)
    for (const id of [...this.#calls.keys(), ...this.#streams.keys()]) this.#end(id, this.#loss)
  }

  #request(frame: ClientFrame & { readonly id: number }, timeoutMs: number): Promise<Uint8Array> {
    if (this.#loss) return Promise.reject(this.#loss)
    this.#batch.add(frame)
    this.#sweep ??= setInterval(() => this.#timeOutOverdue(), sweepMs)
    return new Promise((resolve, reject) => {
      this.#calls.set(frame.id, { deadlineMs: performance.now() + timeoutMs, resolve, reject })
    })
  }

  #timeOutOverdue(): void {
    const nowMs = performance.now()
    for (const [id, { deadlineMs }] of this.#calls) {
      if (deadlineMs > nowMs) continue
      this.#end(id, new CallError(codes.deadlineExceeded, `${this.#name}: no answer in time`))
    }
    if (this.#calls.size > 0) return
    clearInterval(this.#sweep)
    this.#sweep = undefined
  }

  #feed(chunk: Buffer): void {
    this.#lastReceivedMs = performance.now()
    try {
      this.#decoder.feed(chunk, (frame) => this.#take(decode(NodeFrame, frame)))
    } catch {
      this.close(`the answer cannot be read${hint}`)
    }
  }

  #take(frame: NodeFrame): void {
    const { id } = frame
    if (frame.kind === 'end') return this.#end(id, new CallError(frame.code, frame.reason))
    this.#calls.get(id)?.resolve(frame.body)
    if (!this.#calls.delete(id)) this.#streams.get(id)?.message(frame.body)
  }

  #end(id: number, error: CallError): void {
    this.#calls.get(id)?.reject(error)
    this.#calls.delete(id)
    this.#removeStream(id)?.ended(error.code === 0 ? undefined : error)
  }

  #removeStream(id: number): StreamListener | undefined {
    const listener = this.#streams.get(id)
    if (this.#streams.delete(id) && !this.hasStreams) this.#socket.unref()
    return listener
  }
}
