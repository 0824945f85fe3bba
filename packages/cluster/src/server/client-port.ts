import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Protocol } from '@quorate/core/model'
import { openNetworkHint } from '../config/open-network-hint.ts'
import type { EtcdService } from '../etcd/etcd-service.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { connectionOptions, type Listener } from '../network/address.ts'
import type { NodeTls } from '../network/tls.ts'
import type { Transport } from '../network/transport.ts'
import { formatSentence } from '../wire/legacy/line-format.ts'
import type { Methods } from '../wire/method.ts'
import { chainRefusal } from './chain-methods.ts'
import { ConnectionLimit, type ConnectionLimitOptions } from './connection-limit.ts'
import { LineConnection } from './legacy/line-connection.ts'
import { LineParser } from './legacy/line-parser.ts'
import { serveLibrary } from './library-server.ts'
import { PortMultiplexer } from './port-multiplexer.ts'
import { unsignedRefusal } from './signed-methods.ts'

export interface ClientPortOptions extends ConnectionLimitOptions {
  readonly protocol: Protocol
  readonly host: ProcessHost
  readonly transport: Transport
  /** The address and port to listen on. */
  readonly bind: string
  readonly port: number
  /** Several addresses to listen on, in place of `bind` and `port`. */
  readonly listeners?: readonly Listener[] | undefined
  /** Called for each new connection. */
  readonly connected?: ((socket: Socket) => void) | undefined
  /** Whether any client may inject faults with `cut NODE` and `heal NODE`. For tests only. */
  readonly allowFaults: boolean
  readonly answerTimeoutMs?: number
  /** Serves etcd's API and HTTP on the same port. Omitted if the protocol does not replicate an `EtcdStore`. */
  readonly etcd?: EtcdService | undefined
  /** The methods for the client library if there is no etcd service. */
  readonly methods?: Methods | undefined
  /** The page `/metrics` if there is no etcd service. */
  readonly metrics?: (() => string) | undefined
  /** The host names that HTTP clients may use if there is no etcd service. */
  readonly allowedHosts?: readonly string[] | undefined
  readonly usesNodeHttp2?: boolean | undefined
  readonly tls?: NodeTls | undefined
}

/** A line that gets no response within this time is answered `unknown`. */
const defaultAnswerTimeoutMs = 10_000
/** How often connections check for timed-out requests. */
const sweepMs = 500
/** A fleet reconnects all at once after a restart. The operating system may allow less. */
const backlog = 4_096
const lineAuthError =
  'authentication is enabled, and the line protocol cannot authenticate: use HTTP, gRPC or the client library'

/**
 * The listener for clients. One port serves gRPC, HTTP, the client library and the legacy line protocol.
 * In the line protocol, each request and each response is one line of text:
 *
 *     put KEY VALUE         ok
 *     get KEY               ok VALUE, or none
 *     delete KEY            ok, or none
 *     create KEY VALUE      ok swapped, or ok unchanged if the key exists
 *     cas KEY OLD NEW       ok swapped, or ok unchanged if the value is not OLD
 *     range PREFIX LIMIT    ok all KEY VALUE KEY VALUE ..., or ok more ... if there are further ones
 *     pay TO AMOUNT FEE     ok BLOCK HEIGHT, once it is final: where it is
 *     balance NODE          ok SATOSHIS COINS
 *     tip, block HEIGHT     ok BLOCK HEIGHT, or none
 *     status                ok NAME=VALUE NAME=VALUE ...
 *
 * Any request may also get one of these responses:
 *
 *     refused REASON [node=N [port=P]]   it was not done; ask the given node instead
 *     unknown REASON                     it may have been done, or may still be
 *     error REASON                       the line itself is wrong
 *
 * A line may begin with a request id, `@CLIENT:SEQUENCE`. Its response then begins with the same id, and
 * may come before those of earlier lines. If the same line is sent again, to this node or another one, it
 * is still applied only once. A client numbers its writes 1, 2, 3 and so on, and waits for the answer to
 * each before it sends the next. Lines without a request id are answered one by one, in order.
 */
export class ClientPort {
  readonly #options: ClientPortOptions
  readonly #servers = new Map<Listener, Server>()
  readonly #multiplexer: PortMultiplexer
  readonly #limit: ConnectionLimit
  readonly #sockets = new Set<Socket>()
  /** The connections that use the line protocol. */
  readonly #connections = new Set<LineConnection>()
  #sweep: NodeJS.Timeout | undefined
  #paused = false

  constructor(options: ClientPortOptions) {
    this.#options = options
    this.#limit = new ConnectionLimit(options)
    const parser = new LineParser(options.protocol, options.allowFaults)
    const answerTimeoutMs = options.answerTimeoutMs ?? defaultAnswerTimeoutMs
    const serveLines = (socket: Socket) => {
      const connection = new LineConnection(socket, {
        ...options,
        parser,
        answerTimeoutMs,
        isPaused: () => this.#paused,
        guard: etcd?.guard,
        closed: (closed) => this.#connections.delete(closed),
      })
      this.#connections.add(connection)
      // Authentication may be enabled while the connection is open.
      socket.prependListener('data', () => {
        if (etcd?.demandsAuthentication) connection.close()
      })
    }
    const { protocol, etcd, tls, methods = etcd?.methods ?? new Map() } = options
    const { metrics = () => '', allowedHosts = [] } = options
    this.#multiplexer = new PortMultiplexer({
      service: etcd ?? storeRefusal(protocol),
      api: etcd ?? {
        methods,
        metrics,
        http: { allowedHosts, notFoundHint: openNetworkHint(protocol) },
      },
      limit: this.#limit,
      tls,
      usesNodeHttp2: options.usesNodeHttp2 ?? false,
      lines: (socket, { refusal, overload }) => {
        const why = refusal ?? overload ?? (etcd?.demandsAuthentication ? lineAuthError : undefined)
        if (why === undefined) serveLines(socket)
        else socket.setTimeout(sweepMs, () => socket.destroy()).end(formatSentence('error', why))
        socket.resume()
      },
      library: (socket, { certifiedName, overload }) =>
        serveLibrary(socket, { methods, certifiedName, overload, isPaused: () => this.#paused }),
    })
    const {
      listeners = [{ host: options.bind, port: options.port, isSecure: tls !== undefined }],
    } = options
    for (const listener of listeners) this.#servers.set(listener, this.#createServer(listener))
  }

  #createServer({ isSecure }: Listener): Server {
    return createServer({ ...connectionOptions, allowHalfOpen: true }, (socket) => {
      this.#options.connected?.(socket)
      this.#limit.add(socket)
      this.#sockets.add(socket)
      socket.on('close', () => this.#sockets.delete(socket))
      this.#multiplexer.accept(socket, isSecure)
    })
  }

  /** @throws if the address is in use */
  async start(): Promise<void> {
    for (const [{ host, port }, server] of this.#servers)
      await once(server.listen({ host, port, backlog }), 'listening')
    this.#options.etcd?.start()
    this.#sweep = setInterval(() => {
      for (const connection of this.#connections) connection.timeOutOverdue(performance.now())
    }, sweepMs)
  }

  /** Backpressure: stops reading requests until `resume`. */
  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
    for (const connection of this.#connections) connection.resume()
  }

  /** Graceful shutdown: stops accepting connections, answers pending requests, and closes. */
  async stop(): Promise<void> {
    const { etcd } = this.#options
    const closed = Promise.all(
      [...this.#servers.values()].map((server) => new Promise((resolve) => server.close(resolve))),
    )
    clearInterval(this.#sweep)
    // Send GOAWAY before ending the streams, so that clients reopen them on another node.
    const drained = this.#multiplexer.drain()
    etcd?.drain()
    await drained
    await etcd?.stop()
    // The last responses are built in this turn of the event loop, and written in the next.
    await nextTurn()
    await nextTurn()
    for (const connection of this.#connections) connection.close()
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }
}

/** Why a node of this protocol does not serve etcd's API. */
function storeRefusal(protocol: Protocol): string {
  if (protocol.shape === 'chain') return chainRefusal(protocol)
  if (protocol.clients?.signs) return unsignedRefusal(protocol)
  return `${protocol.title} has no MVCC store: use the line protocol`
}
