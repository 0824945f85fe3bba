import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hostOf, isLocalhostOrAddress } from '@quorate/cluster/network/host-header'
import { StorageFailure, WriteRefused } from '../log-writer.ts'

/** Answers requests whose path begins with `prefix`. */
export interface HttpRoute {
  readonly prefix: string
  /** The HTTP method (default: any). */
  readonly method?: string
  /** Whether the route asks for the password. It then needs no guard against DNS rebinding. */
  readonly needsPassword?: boolean
  handle(request: IncomingMessage, response: ServerResponse, url: URL): Promise<void>
}

/** An error with an HTTP status. Any other error from a route gets status 400, unless the node's disk has failed. */
export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

const maxConnections = 1_024
/**
 * Some routes mine and pay without a password, so pages from other origins must not be able to call
 * them.
 */
const localOrigin = /^https?:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/

/**
 * Names that no web site can own, since public DNS does not delegate them. Clients use them to reach a node
 * in a container through a proxy: `bitcoind`, `host.docker.internal`, `bitcoind.default.svc.cluster.local`.
 */
const privateName = /^[^.]+$|\.(localhost|local|internal|svc)$/

/** The HTTP server, on 127.0.0.1. The first route with the longest matching prefix handles a request. */
export class HttpServer {
  readonly #server: Server
  readonly #routes: readonly HttpRoute[]

  /**
   * @param port 0 picks a free port
   * @throws the system's error if the port is in use
   */
  static async open(port: number, routes: readonly HttpRoute[]): Promise<HttpServer> {
    const server = new HttpServer(routes)
    server.#server.listen({ host: '127.0.0.1', port })
    await once(server.#server, 'listening')
    return server
  }

  private constructor(routes: readonly HttpRoute[]) {
    this.#routes = [...routes].sort((one, other) => other.prefix.length - one.prefix.length)
    this.#server = createServer((request, response) => void this.#answer(request, response))
    // A test may block this process for seconds, which must not close its idle connections.
    this.#server.keepAliveTimeout = 0
    this.#server.maxConnections = maxConnections
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  async close(): Promise<void> {
    const closed = once(this.#server, 'close')
    this.#server.close()
    this.#server.closeAllConnections()
    await closed
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      const { origin } = request.headers
      if (origin !== undefined && !localOrigin.test(origin))
        throw new HttpError(403, 'only pages of this machine may call the node')
      const url = new URL(request.url ?? '/', 'http://127.0.0.1')
      const route = this.#routes.find(
        ({ prefix, method = request.method }) =>
          url.pathname.startsWith(prefix) && method === request.method,
      )
      if (!route?.needsPassword) refuseRebinding(request)
      if (route === undefined) sendText(response, 404, 'Not Found')
      else await route.handle(request, response, url)
    } catch (error) {
      // The client has disconnected, or the response has already begun.
      if (response.headersSent || response.destroyed) return void response.destroy()
      response.setHeader('Connection', 'close')
      sendText(response, statusOf(error), error instanceof Error ? error.message : 'Bad Request')
    }
  }
}

function statusOf(error: unknown): number {
  if (error instanceof HttpError) return error.status
  return error instanceof StorageFailure || error instanceof WriteRefused ? 500 : 400
}

/** With DNS rebinding, a page resolves its own site's name to this machine, and can read without sending `Origin`. */
function refuseRebinding({ headers }: IncomingMessage): void {
  const host = hostOf(headers)
  if (isLocalhostOrAddress(host) || privateName.test(host)) return
  throw new HttpError(
    403,
    `a request for ${host} may come from a web page: use an IP address, localhost or a name without dots`,
  )
}

export function sendText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, {
    'Content-Type': 'text/plain; charset=utf-8',
    'X-Content-Type-Options': 'nosniff',
  })
  response.end(text)
}

/** A block of 4,000,000 bytes in hex digits, and room around it. */
const maxBodyBytes = 9_000_000

/** @throws HttpError if the body is longer than any valid request */
export async function readBody(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = []
  let length = 0
  for await (const part of request) {
    length += (part as Buffer).length
    if (length > maxBodyBytes)
      throw new HttpError(413, `a request has at most ${maxBodyBytes} bytes`)
    parts.push(part as Buffer)
  }
  return Buffer.concat(parts).toString('utf8')
}
