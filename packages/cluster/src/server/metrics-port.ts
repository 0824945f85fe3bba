import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import type { EtcdService } from '../etcd/etcd-service.ts'
import { type Listener, listenOptionsOf } from '../network/address.ts'
import { handshakeTimeoutMs } from '../network/handshake.ts'
import { credentials, isAllowed, type NodeTls } from '../network/tls.ts'
import { HttpServer } from './http/http-server.ts'
import { ReceiveBudget } from './receive-budget.ts'

const refusal = 'this port serves only /metrics, /health, /livez and /readyz'

/** Listeners for monitoring. They serve the metrics and the probes, and no data. */
export class MetricsPort {
  readonly #http: HttpServer
  readonly #servers = new Map<Listener, Server>()
  readonly #sockets = new Set<Socket>()

  constructor(service: EtcdService, listeners: readonly Listener[], tls: NodeTls | undefined) {
    this.#http = new HttpServer(service, service, new ReceiveBudget())
    for (const listener of listeners) {
      const server = this.#createServer(listener.isSecure ? tls : undefined)
      server.on('connection', (socket) => {
        this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)))
      })
      this.#servers.set(listener, server)
    }
  }

  /** @throws if an address is in use */
  async start(): Promise<void> {
    const listeners = [...this.#servers.keys()]
    for (const [listener, server] of this.#servers)
      await once(server.listen(listenOptionsOf(listener, listeners)), 'listening')
  }

  stop(): void {
    this.#http.closeIdle()
    for (const server of this.#servers.values()) server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #createServer(tls: NodeTls | undefined): Server {
    const accept = (socket: Socket) =>
      this.#http.accept(socket, { certifiedName: undefined, refusal, mayReadMetrics: true })
    if (tls === undefined) return createServer({ allowHalfOpen: true }, accept)
    const options = {
      ...credentials(tls),
      requestCert: tls.requireClientCertificate,
      handshakeTimeout: handshakeTimeoutMs,
    }
    return createTlsServer(options, (socket) =>
      isAllowed(socket, tls) ? accept(socket) : socket.destroy(),
    ).on('tlsClientError', (_error, socket) => socket.destroy())
  }
}
