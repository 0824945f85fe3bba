import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { createServer as createTlsServer, type Server, type TLSSocket } from 'node:tls'
import { drainMs } from '../etcd/etcd-service.ts'
import { grpcHealthPrefix } from '../etcd/methods/health.ts'
import type { Http2Session } from '../http2/exchange.ts'
import { nodeSession } from '../http2/node-session.ts'
import { builtInSession } from '../http2/session.ts'
import { credentials, isAllowed, type NodeTls } from '../network/tls.ts'
import { CallError, codes } from '../wire/method.ts'
import type { ConnectionLimit } from './connection-limit.ts'
import { GrpcCall } from './grpc-call.ts'
import { type ClientInfo, HttpServer } from './http/http-server.ts'
import type { NodeApi, OptionalService } from './optional-service.ts'
import { ReceiveBudget } from './receive-budget.ts'

export interface PortMultiplexerOptions {
  readonly service: OptionalService
  readonly api: NodeApi
  readonly tls: NodeTls | undefined
  readonly limit: ConnectionLimit
  readonly usesNodeHttp2: boolean
  library(socket: Socket, info: ClientInfo): void
}

type WireProtocol = 'tls' | 'http2' | 'http' | 'library' | 'unknown'

/** The first bytes of each protocol. A connection that begins with any other bytes is closed. */
const prefixes: readonly (readonly [string, WireProtocol])[] = [
  ['\x16\x03', 'tls'],
  ['\0', 'library'],
  ['PRI * ', 'http2'],
  ...['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'PATCH', 'OPTIONS'].map(
    (verb) => [`${verb} /`, 'http'] as const,
  ),
]
const handshakeMs = 10_000
/** The grace period for requests that are in flight when shutdown begins. */
const lastRequestMs = 250

/** Detects a connection's protocol from its first bytes, and passes the connection to the matching server. */
export class PortMultiplexer {
  readonly #options: PortMultiplexerOptions
  readonly #budget: ReceiveBudget
  readonly #http: HttpServer
  readonly #tls: Server | undefined
  readonly #sessions = new Set<Http2Session>()
  /** Connections whose protocol is not known yet. */
  readonly #silent = new Set<Socket>()
  #isDraining = false

  constructor(options: PortMultiplexerOptions) {
    const { service } = options
    this.#options = options
    this.#budget = new ReceiveBudget(
      typeof service === 'string' ? undefined : service.limits.maxRequestBytes,
    )
    this.#http = new HttpServer(options.service, options.api, this.#budget)
    this.#tls =
      options.tls &&
      tlsServer(options.tls, (socket) => {
        const name =
          socket.authorized && !options.tls?.ignoresCommonName
            ? socket.getPeerCertificate().subject?.CN
            : undefined
        this.#sniff(socket, {
          certifiedName: typeof name === 'string' ? name : undefined,
          refusal: undefined,
        })
      })
  }

  accept(socket: Socket, isSecure: boolean): void {
    const refusal = isSecure ? 'this node speaks TLS only: use https' : undefined
    // Without TLS there is no timeout: an HTTP client may open a connection before it needs one.
    if (isSecure) socket.setTimeout(handshakeMs, () => socket.destroy())
    this.#sniff(socket, { certifiedName: undefined, refusal })
  }

  /** Asks gRPC and HTTP clients to disconnect, and waits briefly until they have. */
  async drain(): Promise<void> {
    const startMs = performance.now()
    this.#isDraining = true
    this.#http.drain()
    for (const session of this.#sessions) session.goAway()
    for (let waitedMs = 0; waitedMs < drainMs; waitedMs = performance.now() - startMs) {
      if (waitedMs > lastRequestMs) {
        this.#http.closeIdle()
        this.#silent.clear()
      }
      if (this.#http.isIdle && this.#sessions.size + this.#silent.size === 0) break
      await sleep(10)
    }
    this.#http.closeIdle()
  }

  #sniff(socket: Socket, info: ClientInfo): void {
    let received: Buffer = Buffer.alloc(0)
    const leave = () => socket.destroy()
    const onData = (chunk: Buffer) => {
      received = Buffer.concat([received, chunk])
      const protocol = sniffProtocol(received.toString('latin1', 0, 16))
      if (protocol === undefined) return
      this.#silent.delete(socket)
      socket.off('data', onData).off('end', leave).setTimeout(0).pause().unshift(received)
      this.#dispatch(socket, protocol, { ...info, overload: this.#options.limit.refusalOf(socket) })
    }
    this.#silent.add(socket)
    socket
      .on('data', onData)
      .on('end', leave)
      .on('error', leave)
      .on('close', () => this.#silent.delete(socket))
  }

  #dispatch(socket: Socket, protocol: WireProtocol, info: ClientInfo): void {
    const needsTls = info.refusal !== undefined
    if (protocol === 'http') this.#http.accept(socket, info)
    else if (protocol === 'http2') this.#serveGrpc(socket, info)
    else if (protocol === 'library' && !needsTls) this.#options.library(socket, info)
    else if (protocol === 'tls' && needsTls) this.#tls?.emit('connection', socket)
    else socket.destroy()
  }

  #serveGrpc(socket: Socket, { certifiedName, refusal, overload }: ClientInfo): void {
    const service = refusal ?? this.#options.service
    const connection = {
      certifiedName,
      get unreadBytes(): number {
        return session.unreadBytes
      },
      get unreadStreamBytes(): number {
        return session.unreadStreamBytes
      },
      get isClosed() {
        return !socket.writable
      },
      close: () => socket.destroy(),
    }
    const serve = this.#options.usesNodeHttp2 ? nodeSession : builtInSession
    const session = serve(socket, (exchange) => {
      const isRefused =
        overload !== undefined && !exchange.headers.get(':path')?.startsWith(grpcHealthPrefix)
      const target = isRefused ? new CallError(codes.unavailable, overload) : service
      return new GrpcCall(exchange, connection, target, this.#budget)
    })
    this.#sessions.add(session)
    socket.on('close', () => this.#sessions.delete(session))
    if (this.#isDraining) session.goAway()
  }
}

/** Returns undefined if more bytes are needed to decide. */
function sniffProtocol(first: string): WireProtocol | undefined {
  const known = prefixes.find(([prefix]) => first.startsWith(prefix))
  if (known) return known[1]
  return prefixes.some(([prefix]) => prefix.startsWith(first)) ? undefined : 'unknown'
}

function tlsServer(tls: NodeTls, accept: (socket: TLSSocket) => void): Server {
  const options = {
    ...credentials(tls),
    requestCert: tls.requireClientCertificate,
    handshakeTimeout: handshakeMs,
    // gRPC clients offer only h2. All others are served over HTTP/1.1.
    ALPNProtocols: ['http/1.1', 'h2'],
  }
  return createTlsServer(options, (socket) =>
    isAllowed(socket, tls) ? accept(socket) : socket.destroy(),
  ).on('tlsClientError', (_error, socket) => socket.destroy())
}
