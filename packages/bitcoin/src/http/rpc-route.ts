import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Rpc, RpcContext } from '../rpc/rpc-context.ts'
import type { Credentials } from './credentials.ts'
import { type HttpRoute, readBody, sendText } from './http-server.ts'

/** JSON-RPC over HTTP, with a password as Bitcoin Core has it. */
export class RpcRoute implements HttpRoute {
  readonly prefix = '/'
  readonly needsPassword = true
  readonly #rpc: Rpc
  readonly #credentials: Credentials
  readonly #context: (path: string) => RpcContext

  /** @param context what the methods work on: `/wallet/NAME` in the path chooses a wallet */
  constructor(rpc: Rpc, credentials: Credentials, context: (path: string) => RpcContext) {
    this.#rpc = rpc
    this.#credentials = credentials
    this.#context = context
  }

  async handle(request: IncomingMessage, response: ServerResponse, url: URL): Promise<void> {
    if (request.method !== 'POST') {
      return sendText(response, 405, 'JSONRPC server handles only POST requests')
    }
    if (!this.#credentials.authorizes(request.headers.authorization)) {
      response.writeHead(401, { 'WWW-Authenticate': 'Basic realm="jsonrpc"', Connection: 'close' })
      response.end()
      return
    }
    const body = await readBody(request)
    const context = this.#context(url.pathname)
    const { status, text } = await this.#rpc.answer(body, context)
    await context.node.settled()
    response.writeHead(status, { 'Content-Type': 'application/json' })
    response.end(text)
  }
}
