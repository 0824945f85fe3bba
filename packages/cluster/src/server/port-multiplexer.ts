import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { createServer as createTlsServer, type Server, type TLSSocket } from 'node:tls'
import { drainMs } from '../etcd/etcd-service.ts'
import type { Http2Session } from '../http2/exchange.ts'
import { nodeSession } from '../http2/node-session.ts'
import { ownSession } from '../http2/session.ts'
import type { NodeTls } from '../network/tls.ts'
import { GrpcCall } from './grpc-call.ts'
import { HttpDoor, type Visitor } from './http/http-server.ts'
import type { ServiceBehind } from './optional-service.ts'
import { Intake } from './receive-budget.ts'

export interface SharedPortOptions {
  readonly service: ServiceBehind
  readonly tls: NodeTls | undefined
  readonly usesNodeHttp2: boolean
  lines(socket: Socket, visitor: Visitor): void
  library(socket: Socket, visitor: Visitor): void
}

type Language = 'tls' | 'http2' | 'http' | 'library' | 'lines'

/** How each language begins. Anything else is lines, whose verbs are in lower case. */
const beginnings: readonly (readonly [string, Language])[] = [
  ['\x16\x03', 'tls'],
  ['\0', 'library'],
  ['PRI * ', 'http2'],
  ...['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'PATCH', 'OPTIONS'].map(
    (verb) => [`${verb} /`, 'http'] as const,
  ),
]
const handshakeMs = 10_000
/** A request that is on its way when the node begins to stop has so long to arrive. */
const lastRequestMs = 250

/** Tells by its first bytes what a connection speaks, and hands it to the door for that. */
export class SharedPort {
  readonly #options: SharedPortOptions
  readonly #intake = new Intake()
  readonly #http: HttpDoor
  readonly #tls: Server | undefined
  readonly #sessions = new Set<Http2Session>()
  /** Connections that have not said yet what they speak. */
  readonly #silent = new Set<Socket>()
  #isDraining = false

  constructor(options: SharedPortOptions) {
    this.#options = options
    this.#http = new HttpDoor(options.service, this.#intake)
    this.#tls =
      options.tls &&
      tlsServer(options.tls, (socket) => {
        const name = socket.authorized ? socket.getPeerCertificate().subject?.CN : undefined
        this.#listenTo(socket, {
          certifiedName: typeof name === 'string' ? name : undefined,
          refusal: undefined,
        })
      })
  }

  accept(socket: Socket): void {
    const refusal = this.#tls && 'this node speaks TLS only: use https'
    // Without TLS it may be a person who is about to type a line.
    if (this.#tls) socket.setTimeout(handshakeMs, () => socket.destroy())
    this.#listenTo(socket, { certifiedName: undefined, refusal })
  }

  /** Asks the clients of gRPC and HTTP to leave, and waits a little until they have. */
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

  #listenTo(socket: Socket, visitor: Visitor): void {
    let heard: Buffer = Buffer.alloc(0)
    const leave = () => socket.destroy()
    const hear = (piece: Buffer) => {
      heard = Buffer.concat([heard, piece])
      const language = languageOf(heard.toString('latin1', 0, 16))
      if (language === undefined) return
      this.#silent.delete(socket)
      socket.off('data', hear).off('end', leave).setTimeout(0).pause().unshift(heard)
      this.#handOver(socket, language, visitor)
    }
    this.#silent.add(socket)
    socket
      .on('data', hear)
      .on('end', leave)
      .on('error', leave)
      .on('close', () => this.#silent.delete(socket))
  }

  #handOver(socket: Socket, language: Language, visitor: Visitor): void {
    const needsTls = visitor.refusal !== undefined
    if (language === 'http') this.#http.accept(socket, visitor)
    else if (language === 'http2') this.#serveGrpc(socket, visitor)
    else if (language === 'lines') this.#options.lines(socket, visitor)
    else if (language === 'library' && !needsTls) this.#options.library(socket, visitor)
    else if (language === 'tls' && needsTls) this.#tls?.emit('connection', socket)
    else socket.destroy()
  }

  #serveGrpc(socket: Socket, { certifiedName, refusal }: Visitor): void {
    const service = refusal ?? this.#options.service
    const connection = {
      certifiedName,
      get unreadBytes(): number {
        return session.unreadBytes
      },
      get isClosed() {
        return !socket.writable
      },
      close: () => socket.destroy(),
    }
    const serve = this.#options.usesNodeHttp2 ? nodeSession : ownSession
    const session = serve(
      socket,
      (exchange) => new GrpcCall(exchange, connection, service, this.#intake),
    )
    this.#sessions.add(session)
    socket.on('close', () => this.#sessions.delete(session))
    if (this.#isDraining) session.goAway()
  }
}

/** Undefined while more bytes are needed to tell. */
function languageOf(first: string): Language | undefined {
  const known = beginnings.find(([beginning]) => first.startsWith(beginning))
  if (known) return known[1]
  return beginnings.some(([beginning]) => beginning.startsWith(first)) ? undefined : 'lines'
}

function tlsServer(
  { cert, key, ca, requireClientCertificate }: NodeTls,
  accept: (socket: TLSSocket) => void,
): Server {
  const options = {
    cert,
    key,
    // Never the system's authorities: anybody can get a certificate from them.
    ca: ca ?? cert,
    requestCert: requireClientCertificate,
    rejectUnauthorized: true,
    handshakeTimeout: handshakeMs,
    // Clients of gRPC offer only h2. All others are served over HTTP/1.1.
    ALPNProtocols: ['http/1.1', 'h2'],
  }
  return createTlsServer(options, accept).on('tlsClientError', (_error, socket) => socket.destroy())
}
