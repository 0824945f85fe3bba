import type { Socket } from 'node:net'
import { decode } from '@quorate/protocol-api'
import { FrameDecoder } from '../network/frame-decoder.ts'
import { callOnce } from '../wire/call-once.ts'
import { FrameBatch } from '../wire/frame-batch.ts'
import { ClientFrame, NodeFrame, wireVersion } from '../wire/frames.ts'
import {
  CallError,
  type Connection,
  callErrorOf,
  codes,
  failures,
  type Methods,
  maxMessageBytes,
  type StreamHandler,
} from '../wire/method.ts'

export interface LibraryServerOptions {
  readonly methods: Methods
  /** The common name of the client's certificate, if that was verified. */
  readonly certifiedName?: string | undefined
  /** Why the node has no room for this connection, if so. */
  readonly overload?: string | undefined
  /** Whether the node is applying backpressure. */
  isPaused?(): boolean
}

/** Limits on the pending calls of one connection. Further calls wait in its socket. */
const maxCalls = 1_024
const maxCallBytes = 8 << 20
const maxStreams = 10_000
/** Backpressure: streams and further calls wait while the client has this much unread data. */
const maxUnreadBytes = 1 << 20
/** The frames handled per turn of the event loop, so that other connections are not starved. */
const framesPerTurn = 512
const pausedMs = 10

interface Stream {
  handler: StreamHandler | undefined
  readonly drains: (() => void)[]
}

/** Serves one connection of the client library. Its first byte is 0. */
export function serveLibrary(socket: Socket, options: LibraryServerOptions): void {
  new LibraryConnection(socket, options).start()
}

class LibraryConnection implements Connection {
  readonly certifiedName: string | undefined
  readonly #socket: Socket
  readonly #options: LibraryServerOptions
  readonly #batch: FrameBatch<NodeFrame>
  readonly #decoder = new FrameDecoder(maxMessageBytes)
  readonly #frames: ClientFrame[] = []
  readonly #streams = new Map<number, Stream>()
  /** The pending calls, each with its cancellation listeners. */
  readonly #calls = new Set<(() => void)[]>()
  #callBytes = 0
  #token: string | undefined
  #wasFull = false
  #isWaiting = false

  constructor(socket: Socket, options: LibraryServerOptions) {
    this.certifiedName = options.certifiedName
    this.#socket = socket
    this.#options = options
    this.#batch = new FrameBatch(socket, NodeFrame, () => this.#written())
  }

  start(): void {
    this.#socket.on('data', (chunk: Buffer) => this.#feed(chunk))
    this.#socket.on('error', () => {})
    this.#socket.on('end', () => this.close())
    this.#socket.on('close', () => {
      for (const id of this.#streams.keys()) this.#closeStream(id)
      for (const listeners of this.#calls) for (const cancel of listeners) cancel()
    })
    this.#socket.resume()
  }

  get unreadBytes(): number {
    return this.#batch.unsentBytes
  }

  get isClosed(): boolean {
    return !this.#socket.writable
  }

  close(): void {
    this.#socket.destroy()
  }

  #isFull(): boolean {
    const isFull = this.unreadBytes > maxUnreadBytes
    this.#wasFull ||= isFull
    return isFull
  }

  #feed(chunk: Buffer): void {
    try {
      this.#decoder.feed(chunk, (frame) => this.#frames.push(decode(ClientFrame, frame)))
    } catch {
      this.close()
    }
    this.#takeFrames()
  }

  #takeFrames(): void {
    if (this.#socket.destroyed) return
    let taken = 0
    for (const frame of this.#frames) {
      // In each of these cases a response will be written, and `#written` then resumes here.
      if (this.#calls.size >= maxCalls || this.#callBytes > maxCallBytes || this.#isFull()) break
      if (this.#isWaiting || taken === framesPerTurn || this.#options.isPaused?.()) {
        this.#continueLater()
        break
      }
      taken += 1
      this.#take(frame)
    }
    this.#frames.splice(0, taken)
    if (this.#frames.length > 0) this.#socket.pause()
    else if (this.#socket.isPaused()) this.#socket.resume()
  }

  #continueLater(): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    const proceed = () => {
      this.#isWaiting = false
      this.#takeFrames()
    }
    if (this.#options.isPaused?.()) setTimeout(proceed, pausedMs)
    else setImmediate(proceed)
  }

  #written(): void {
    this.#takeFrames()
    if (!this.#wasFull || this.#isFull()) return
    this.#wasFull = false
    for (const { drains } of this.#streams.values()) for (const drained of drains) drained()
  }

  #take(frame: ClientFrame): void {
    const { overload } = this.#options
    if (overload !== undefined && frame.kind !== 'token')
      return this.#end(frame.id, new CallError(codes.resourceExhausted, overload))
    switch (frame.kind) {
      case 'hello':
        return this.#greet(frame.id, frame.version)
      case 'token':
        this.#token = frame.token || undefined
        return
      case 'call':
        return void this.#call(frame)
      case 'open':
        return this.#open(frame.id, frame.method)
      case 'message':
        return this.#streams.get(frame.id)?.handler?.message(frame.body)
      case 'close':
        return this.#closeStream(frame.id)
    }
  }

  #greet(id: number, version: number): void {
    if (version <= wireVersion) this.#batch.add({ kind: 'message', id, body: new Uint8Array() })
    else this.#end(id, new CallError(codes.unimplemented, 'the node is older than this client'))
  }

  async #call({
    id,
    method: path,
    name: requestId,
    needsLeader,
    body,
  }: Extract<ClientFrame, { kind: 'call' }>): Promise<void> {
    const method = this.#options.methods.get(path)
    if (method === undefined) return this.#end(id, unknownMethod(path))
    const listeners: (() => void)[] = []
    const onCancel = (listener: () => void) => void listeners.push(listener)
    const caller = {
      connection: this,
      isLibrary: true,
      token: this.#token,
      name: requestId,
      needsLeader,
      onCancel,
    }
    this.#calls.add(listeners)
    this.#callBytes += body.length
    try {
      this.#send(id, await callOnce(method, body, caller))
    } catch (error) {
      this.#end(id, callErrorOf(error))
    }
    this.#calls.delete(listeners)
    this.#callBytes -= body.length
  }

  #open(id: number, path: string): void {
    const method = this.#options.methods.get(path)
    if (method?.kind !== 'stream') return this.#end(id, unknownMethod(path))
    if (this.#streams.has(id) || this.#streams.size >= maxStreams)
      return this.#end(id, failures.tooMany())
    const stream: Stream = { handler: undefined, drains: [] }
    const isOpen = () => this.#streams.get(id) === stream
    const isFull = () => this.#isFull()
    this.#streams.set(id, stream)
    stream.handler = method.open(
      {
        get isFull() {
          return isFull()
        },
        onDrain: (listener) => stream.drains.push(listener),
        send: (body) => isOpen() && this.#send(id, body),
        end: (error) => {
          if (!isOpen()) return
          this.#end(id, error)
          this.#closeStream(id)
        },
      },
      { connection: this, token: this.#token },
    )
    if (!isOpen()) stream.handler.ended()
  }

  #send(id: number, body: Uint8Array): void {
    if (body.length <= maxUnreadBytes) this.#batch.add({ kind: 'message', id, body })
    else this.#batch.addWithBody({ kind: 'message', id, body: new Uint8Array() }, body)
  }

  #closeStream(id: number): void {
    const stream = this.#streams.get(id)
    this.#streams.delete(id)
    stream?.handler?.ended()
  }

  #end(id: number, error: CallError | undefined): void {
    this.#batch.add({
      kind: 'end',
      id,
      code: error?.code ?? 0,
      reason: error?.message.toWellFormed() ?? '',
    })
  }
}

function unknownMethod(path: string): CallError {
  return new CallError(codes.unimplemented, `this node has no method ${path.slice(0, 100)}`)
}
