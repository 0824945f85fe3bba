import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Protocol } from '@quorate/protocol-api'
import { openNetworkHint } from '../config/open-network-hint.ts'
import type { EtcdService } from '../etcd/etcd-service.ts'
import { connectionOptions, type Listener, listenOptionsOf } from '../network/address.ts'
import type { NodeTls } from '../network/tls.ts'
import type { Methods } from '../wire/method.ts'
import { chainRefusal } from './chain-methods.ts'
import { ConnectionLimit, type ConnectionLimitOptions } from './connection-limit.ts'
import { serveLibrary } from './library-server.ts'
import { PortMultiplexer } from './port-multiplexer.ts'
import { unsignedRefusal } from './signed-methods.ts'

export interface ClientPortOptions extends ConnectionLimitOptions {
  readonly protocol: Protocol
  /** The address and port to listen on. */
  readonly bind: string
  readonly port: number
  /** Several addresses to listen on, in place of `bind` and `port`. */
  readonly listeners?: readonly Listener[] | undefined
  /** Called for each new connection. */
  readonly connected?: ((socket: Socket) => void) | undefined
  /** The methods that inject faults, if the node allows them. Only the client library's framing reaches them. */
  readonly faultMethods?: Methods | undefined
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

/** A fleet reconnects all at once after a restart. The operating system may allow less. */
const backlog = 4_096

/** The listener for clients. One port serves gRPC, HTTP and the client library. */
export class ClientPort {
  readonly #options: ClientPortOptions
  readonly #servers = new Map<Listener, Server>()
  readonly #multiplexer: PortMultiplexer
  readonly #limit: ConnectionLimit
  readonly #sockets = new Set<Socket>()
  #paused = false

  constructor(options: ClientPortOptions) {
    this.#options = options
    this.#limit = new ConnectionLimit(options)
    const { protocol, etcd, tls, methods = etcd?.methods ?? new Map() } = options
    const { metrics = () => '', allowedHosts = [], faultMethods = [] } = options
    const libraryMethods = new Map([...methods, ...faultMethods])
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
      library: (socket, { certifiedName, overload }) =>
        serveLibrary(socket, {
          methods: libraryMethods,
          certifiedName,
          overload,
          isPaused: () => this.#paused,
        }),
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
    const listeners = [...this.#servers.keys()]
    for (const [listener, server] of this.#servers)
      await once(server.listen({ ...listenOptionsOf(listener, listeners), backlog }), 'listening')
    this.#options.etcd?.start()
  }

  /** Backpressure: stops reading requests until `resume`. */
  pause(): void {
    this.#paused = true
  }

  resume(): void {
    this.#paused = false
  }

  /** Graceful shutdown: stops accepting connections, answers pending requests, and closes. */
  async stop(): Promise<void> {
    const { etcd } = this.#options
    const closed = Promise.all(
      [...this.#servers.values()].map((server) => new Promise((resolve) => server.close(resolve))),
    )
    // Send GOAWAY before ending the streams, so that clients reopen them on another node.
    const drained = this.#multiplexer.drain()
    etcd?.drain()
    await drained
    await etcd?.stop()
    // The last responses are built in this turn of the event loop, and written in the next.
    await nextTurn()
    await nextTurn()
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }
}

/** Why a node of this protocol does not serve etcd's API. */
function storeRefusal(protocol: Protocol): string {
  if (protocol.shape === 'chain') return chainRefusal(protocol)
  if (protocol.clients?.signs) return unsignedRefusal(protocol)
  return `${protocol.title} has no key-value store`
}
