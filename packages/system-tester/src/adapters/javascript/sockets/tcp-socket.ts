import type { SocketCall, SocketErrorCode, SocketEvent } from '../../../messages/sockets.ts'
import { addressOf, type Endpoint, hostAt, isIpv6, localhost, mappedToIpv6 } from './addresses.ts'
import type { ErrorCode } from './bindings.ts'
import type { HostSockets } from './host-sockets.ts'
import { ReceiveBuffer } from './receive-buffer.ts'
import { type Completion, SendBuffer } from './send-buffer.ts'

/** Where a socket's input goes: to `node:net`, or to OpenSSL. */
export interface Reader {
  /** The size of the program's own buffer, if it has one. */
  readonly maxBytes?: number | undefined
  data(bytes: Buffer): void
  end(): void
  fail(code: ErrorCode): void
}

type AcceptEvent = Extract<SocketEvent, { type: 'accept' }>

/** What Linux and libuv keep for one TCP socket. Errors and their order follow theirs. */
export class TcpSocket {
  readonly host: HostSockets
  reader: Reader | undefined
  local: Endpoint = { address: '0.0.0.0', port: 0 }
  peer: Endpoint | undefined
  hasRef = true
  bytesRead = 0
  bytesWritten = 0

  readonly #input = new ReceiveBuffer((bytes) =>
    this.#send({ type: 'window', socket: this.#id, bytes }),
  )
  readonly #output = new SendBuffer((bytes) =>
    this.#send({ type: 'write', socket: this.#id, data: bytes.toString('base64') }),
  )
  #id = 0
  /** A `broken` socket has had an error, and the harness has forgotten it. */
  #state: 'new' | 'listening' | 'connecting' | 'open' | 'broken' | 'closed' = 'new'
  /** The first read or write after an error reports it. */
  #unreportedError: ErrorCode | undefined
  #isReading = false
  #isReadScheduled = false
  /** Whether the harness knows that there is unread data. */
  #hasReportedUnread = false
  #hasPeerEnded = false
  #hasEnded = false
  #keepAliveMicros = 0
  #onAccept: ((socket: TcpSocket) => void) | undefined
  #onConnect: Completion | undefined
  #onShutdown: Completion | undefined

  constructor(host: HostSockets) {
    this.host = host
  }

  /** As in libuv, a request that is under way counts even after `unref`. */
  get keepsProgramAlive(): boolean {
    if (this.#state === 'connecting' || !this.#output.isEmpty) return true
    return this.hasRef && (this.#state === 'listening' || this.#isReading)
  }

  get waitingBytes(): number {
    return this.#output.waitingBytes
  }

  /** Whether a read would return at once, with data, the end of the stream or an error. */
  get isReadable(): boolean {
    return !this.#input.isEmpty || this.#hasPeerEnded || this.#state === 'broken'
  }

  bind(address: string, port: number): ErrorCode | undefined {
    const chosen = port === 0 ? this.host.freePort() : port
    if (chosen === undefined) return 'EADDRINUSE'
    this.local = { address, port: chosen }
    return undefined
  }

  listen(onAccept: (socket: TcpSocket) => void): ErrorCode | undefined {
    const { port } = this.local
    if (this.host.listeners.has(port)) return 'EADDRINUSE'
    this.host.listeners.set(port, this)
    this.#state = 'listening'
    this.#onAccept = onAccept
    this.host.link.send({ type: 'listen', port })
    return undefined
  }

  connect({ address, port }: Endpoint, done: Completion): ErrorCode | undefined {
    const { link } = this.host
    const host = hostAt(address, link.hosts)
    if (host === undefined) {
      const target = isIpv6(address) ? `[${address}]` : address
      link.missHost(
        `${address}:${port}`,
        `tried to reach ${target}:${port}, which is not a host of the system`,
      )
      return 'ENETUNREACH'
    }
    const localPort = this.local.port || this.host.freePort()
    if (localPort === undefined) return 'EADDRNOTAVAIL'
    const own = addressOf(host === localhost ? localhost : link.name, link.hosts)
    const ownInIpv6 = address === '::1' ? address : mappedToIpv6(own)
    this.local = { address: isIpv6(address) ? ownInIpv6 : own, port: localPort }
    this.peer = { address, port }
    this.#id = this.host.newSocketId()
    this.#state = 'connecting'
    this.#onConnect = done
    this.host.connections.set(this.#id, this)
    link.send({ type: 'connect', socket: this.#id, host, port, localPort })
    return undefined
  }

  startReading(): void {
    this.#isReading = true
    this.#scheduleRead()
  }

  stopReading(): void {
    this.#isReading = false
  }

  /** Calls `done` only if the result is `waiting`. */
  write(bytes: Buffer, done: Completion): 'sent' | 'waiting' | ErrorCode {
    if (this.#state !== 'open' || this.#hasEnded) return this.#takeError() ?? 'EPIPE'
    this.bytesWritten += bytes.length
    return this.#output.write(bytes, done) ? 'sent' : 'waiting'
  }

  /** Sends a FIN after the writes that wait. */
  shutdown(done: Completion): void {
    this.#hasEnded = true
    this.#onShutdown = done
    this.#finishShutdown()
  }

  /** An idle time of 0 turns the probes off. */
  setKeepAlive(idleMicros: number): void {
    if (idleMicros === this.#keepAliveMicros) return
    this.#keepAliveMicros = idleMicros
    this.#send({ type: 'keep-alive', socket: this.#id, idleMicros })
  }

  close(how: 'close' | 'reset', done: () => void): void {
    if (this.#state === 'closed') return
    const { link, listeners, connections } = this.host
    if (this.#state === 'listening') {
      listeners.delete(this.local.port)
      link.send({ type: 'unlisten', port: this.local.port })
    } else if (this.#state === 'connecting' || this.#state === 'open') {
      // A reset tells the peer that some of its data was never read.
      link.send({ type: this.#input.isEmpty ? how : 'reset', socket: this.#id })
    }
    connections.delete(this.#id)
    this.#state = 'closed'
    this.#isReading = false
    const cancelled = [this.#onConnect, ...this.#output.clear(), this.#onShutdown]
    link.atEndOfTurn(() => {
      for (const cancel of cancelled) cancel?.('ECANCELED')
      done()
    })
  }

  receive(event: SocketEvent): void {
    switch (event.type) {
      case 'accept':
        this.#accept(event)
        break
      case 'connected':
        this.#state = 'open'
        if (this.#keepAliveMicros > 0) {
          this.#send({ type: 'keep-alive', socket: this.#id, idleMicros: this.#keepAliveMicros })
        }
        this.#finishConnect()
        break
      case 'data':
        for (const write of event.writes) this.#input.add(Buffer.from(write, 'base64'))
        this.#read()
        this.#reportUnread()
        break
      case 'end':
        this.#hasPeerEnded = true
        this.#read()
        break
      case 'window': {
        const complete = this.#output.openWindow(event.bytes)
        this.#finishShutdown()
        for (const done of complete) done()
        break
      }
      case 'error':
        this.#break(event.code)
    }
  }

  #accept({ socket: id, port, host, peerPort }: AcceptEvent): void {
    const { link, connections } = this.host
    const shown = (name: string): string => {
      const address = addressOf(name, link.hosts)
      if (this.local.address === '::1' && name === localhost) return '::1'
      return isIpv6(this.local.address) ? mappedToIpv6(address) : address
    }
    const socket = new TcpSocket(this.host)
    socket.#id = id
    socket.#state = 'open'
    socket.local = { address: shown(host === localhost ? localhost : link.name), port }
    socket.peer = { address: shown(host), port: peerPort }
    connections.set(id, socket)
    this.#onAccept!(socket)
  }

  #break(code: SocketErrorCode): void {
    const wasConnecting = this.#state === 'connecting'
    this.#state = 'broken'
    if (wasConnecting) {
      this.#finishConnect(code)
      return
    }
    this.#unreportedError = code === 'ECONNRESET' && this.#hasPeerEnded ? 'EPIPE' : code
    this.#read()
    for (const done of this.#output.clear()) done(this.#takeError() ?? 'EPIPE')
    this.#finishShutdown()
  }

  #finishConnect(error?: ErrorCode): void {
    const done = this.#onConnect!
    this.#onConnect = undefined
    done(error)
  }

  #finishShutdown(): void {
    const done = this.#onShutdown
    if (done === undefined || !this.#output.isEmpty || this.#state === 'closed') return
    this.#onShutdown = undefined
    this.#send({ type: 'end', socket: this.#id })
    setImmediate(done, this.#state === 'open' ? undefined : 'ENOTCONN')
  }

  /** Each read has a turn of the event loop, so that the program's promises settle between two reads. */
  #scheduleRead(): void {
    if (this.#isReadScheduled || !this.#isReading || !this.isReadable) return
    this.#isReadScheduled = true
    setImmediate(() => {
      this.#isReadScheduled = false
      this.#read()
    })
  }

  #read(): void {
    if (!this.#isReading || !this.isReadable) return
    const reader = this.reader!
    if (this.#input.isEmpty) {
      this.#isReading = false
      const error = this.#hasPeerEnded ? undefined : this.#takeError()
      if (error === undefined) reader.end()
      else reader.fail(error)
      return
    }
    const bytes = this.#input.read(reader.maxBytes)
    this.bytesRead += bytes.length
    this.#scheduleRead()
    this.#reportUnread()
    reader.data(bytes)
  }

  #reportUnread(): void {
    const hasData = !this.#input.isEmpty
    if (hasData !== this.#hasReportedUnread)
      this.#send({ type: 'unread', socket: this.#id, hasData })
    this.#hasReportedUnread = hasData
  }

  #takeError(): ErrorCode | undefined {
    const error = this.#unreportedError
    this.#unreportedError = undefined
    return error
  }

  #send(call: SocketCall): void {
    if (this.#state === 'open') this.host.link.send(call)
  }
}
