import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { statusOf } from '../../client/endpoint.ts'
import { isLoopback } from '../../network/address.ts'
import { hostOf, isLocalhostOrAddress } from '../../network/host-header.ts'
import { callOnce } from '../../wire/call-once.ts'
import { etcdClusterVersion, etcdVersion, methods } from '../../wire/etcd-api.ts'
import { type Connection, callErrorOf } from '../../wire/method.ts'
import {
  methodAt,
  type NodeApi,
  type OptionalService,
  requireService,
} from '../optional-service.ts'
import type { ReceiveBudget } from '../receive-budget.ts'
import { serveGateway } from './gateway.ts'
import { HttpCall, HttpError } from './http-call.ts'
import { isProbe, serveProbe } from './probes.ts'
import { serveRest } from './rest-api.ts'

/** A client that sends more requests than this without reading their responses is disconnected. */
const maxPipelined = 64

/** The client port's state for one connection. */
export interface ClientInfo {
  readonly certifiedName: string | undefined
  /** Why this client may only use the health endpoints; undefined if it may use all. */
  readonly refusal: string | undefined
  /** Whether `/metrics` is served in spite of the refusal. */
  readonly mayReadMetrics?: boolean
  /** Why the node has no room for this connection, if so. It may then use only the probes and `/metrics`. */
  readonly overload?: string | undefined
}

interface HttpConnection extends Connection, Omit<ClientInfo, 'certifiedName'> {
  readonly calls: Set<HttpCall>
}

/** The HTTP/1.1 server: the REST API, etcd's JSON gateway, health checks, the status and metrics. */
export class HttpServer {
  readonly #service: OptionalService
  readonly #api: NodeApi
  readonly #budget: ReceiveBudget
  readonly #connections = new Map<Socket, HttpConnection>()
  // A streaming request may never end.
  readonly #server = createServer({
    requestTimeout: 0,
    headersTimeout: 30_000,
    keepAliveTimeout: 120_000,
  })
  #isDraining = false

  constructor(service: OptionalService, api: NodeApi, budget: ReceiveBudget) {
    this.#api = api
    this.#service = service
    this.#budget = budget
    this.#server.on('request', (request, response) => this.#serve(request, response))
    // The server never listens itself, and checks its timeouts only after this event.
    this.#server.emit('listening')
  }

  get isIdle(): boolean {
    return this.#connections.size === 0
  }

  accept(socket: Socket, info: ClientInfo): void {
    const calls = new Set<HttpCall>()
    this.#connections.set(socket, {
      ...info,
      calls,
      get unreadBytes() {
        return [...calls].reduce((sum, call) => sum + call.unreadBytes, 0)
      },
      get isClosed() {
        return !socket.writable
      },
      close: () => socket.destroy(),
    })
    socket.on('close', () => {
      this.#connections.delete(socket)
      for (const call of calls) call.closed()
      calls.clear()
    })
    this.#server.emit('connection', socket)
    socket.resume()
  }

  /** Disables keep-alive for all current and future responses. */
  drain(): void {
    this.#isDraining = true
    for (const { calls } of this.#connections.values()) {
      for (const { response } of calls) response.shouldKeepAlive = false
    }
  }

  /** Closes the connections that have no request in flight. */
  closeIdle(): void {
    this.#server.close()
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    const connection = this.#connections.get(request.socket)
    if (connection === undefined || connection.calls.size >= maxPipelined) {
      request.socket.destroy()
      return
    }
    if (this.#isDraining || connection.overload) response.shouldKeepAlive = false
    const call = new HttpCall(request, response, connection, this.#budget)
    connection.calls.add(call)
    response.on('close', () => {
      connection.calls.delete(call)
      call.closed()
    })
    const refusal =
      connection.mayReadMetrics && call.path === '/metrics' ? undefined : connection.refusal
    this.#route(call, refusal, connection.overload).catch((error: unknown) =>
      call.fail(callErrorOf(error)),
    )
  }

  async #route(
    call: HttpCall,
    refusal: string | undefined,
    overload: string | undefined,
  ): Promise<void> {
    const { path, request } = call
    if (isProbe(path)) return await serveProbe(call, this.#service)
    if (refusal !== undefined) throw new HttpError(400, refusal)
    if (overload !== undefined && path !== '/metrics') throw new HttpError(503, overload)
    // Prevents cross-site request forgery: any page open in a local browser could otherwise use the store.
    const { allowedHosts, allowedHostsFlag = '--allowed-hosts' } = this.#api.http
    if (isFromWebPage(request, allowedHosts))
      throw new HttpError(
        403,
        `this may come from a web page: send no Origin, and use an IP address, localhost, TLS or a name in ${allowedHostsFlag}`,
      )
    if (path === '/metrics') call.reply(200, 'text/plain; version=0.0.4', this.#api.metrics())
    else if (path === '/status') await this.#serveStatus(call)
    // `node --join` asks this of any node, also of one without etcd's API.
    else if (path === '/v3/cluster/member/self') await serveGateway(call, this.#api)
    else if (path === '/kv' || path.startsWith('/kv/'))
      await serveRest(call, requireService(this.#service))
    else if (path.startsWith('/v3')) await serveGateway(call, requireService(this.#service))
    else if (path === '/version') {
      requireService(this.#service)
      call.replyJson(200, {
        etcdserver: etcdVersion,
        etcdcluster: etcdClusterVersion,
        storage: etcdClusterVersion,
      })
    } else {
      const ofStore = typeof this.#service === 'string' ? '' : '/kv/KEY, /v3/..., '
      const hint = this.#api.http.notFoundHint ?? ''
      throw new HttpError(
        404,
        `there is no such page: see ${ofStore}/status, /health and /metrics${hint}`,
      )
    }
  }

  /** The status method decides who may see the status, so this page needs the same credentials. */
  async #serveStatus(call: HttpCall): Promise<void> {
    call.allow('GET', 'HEAD')
    const response = await callOnce(methodAt(this.#api, methods.status), new Uint8Array(), call)
    call.replyJson(200, statusOf(response))
  }
}

/**
 * Detects browser requests. With DNS rebinding, a page can read without sending `Origin`; with TLS, its
 * host name would not match the certificate. A page can also change its user agent, so on loopback only
 * `localhost` and IP addresses are accepted, besides the names that the operator has allowed.
 */
function isFromWebPage(
  { headers, socket }: IncomingMessage,
  allowedHosts: readonly string[],
): boolean {
  if (headers.origin !== undefined) return true
  const host = hostOf(headers)
  if ('encrypted' in socket || isLocalhostOrAddress(host)) return false
  if (allowedHosts.includes(host) || allowedHosts.includes('*')) return false
  return (
    isLoopback(socket.localAddress ?? '') || (headers['user-agent'] ?? '').startsWith('Mozilla')
  )
}
