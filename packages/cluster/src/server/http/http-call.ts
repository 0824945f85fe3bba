import { once } from 'node:events'
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { refusals } from '@quorate/state-machines/etcd'
import {
  CallError,
  type Caller,
  type Connection,
  callErrorOf,
  codes,
  failures,
  type MessageStream,
  type StreamHandler,
  type StreamMethod,
} from '../../wire/method.ts'
import { PartialRequest, type ReceiveBudget } from '../receive-budget.ts'
import { type Chunk, ResponseBody } from './response-body.ts'

/** The HTTP status for each gRPC status code, as in etcd's gateway. */
const statuses = [
  200, 408, 500, 400, 504, 404, 409, 403, 429, 412, 409, 400, 501, 500, 503, 500, 401,
]
/** A stored value must never run as a page in a browser. */
const safeHeaders = { 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' }

/** An error with a more specific HTTP status than its gRPC code maps to. */
export class HttpError extends CallError {
  readonly status: number

  constructor(status: number, message: string) {
    super(status === 404 ? codes.notFound : codes.invalidArgument, message)
    this.status = status
  }
}

function statusOf(error: CallError): number {
  return error instanceof HttpError ? error.status : (statuses[error.code] ?? 500)
}

/** etcd's gateway has answered a failed precondition with 400 since version 3.6. */
export function gatewayStatusOf(error: CallError): number {
  return error.code === codes.failedPrecondition ? 400 : statusOf(error)
}

/** One HTTP/1.1 request and its response. */
export class HttpCall implements Caller {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly connection: Connection
  readonly token: string | undefined
  needsLeader: boolean
  /** The raw path. It is not normalized, because `..` and `//` may be part of a key. */
  readonly path: string
  readonly query: URLSearchParams
  readonly partial: PartialRequest
  readonly #onCancel: (() => void)[] = []
  readonly #maxBodyBytes: number
  #body: ResponseBody | undefined
  #isClosed = false

  constructor(
    request: IncomingMessage,
    response: ServerResponse,
    connection: Connection,
    budget: ReceiveBudget,
  ) {
    const [path = '', ...query] = (request.url ?? '').split('?')
    this.request = request
    this.response = response
    this.connection = connection
    this.token = request.headers.authorization
    this.needsLeader = request.headers['grpc-metadata-hasleader'] === 'true'
    this.path = path
    // Base64 makes a request longer by a third.
    this.#maxBodyBytes = 1.5 * budget.maxMessageBytes
    this.query = new URLSearchParams(query.join('?'))
    this.partial = new PartialRequest(budget, connection)
  }

  onCancel(listener: () => void): void {
    if (this.#isClosed) listener()
    else this.#onCancel.push(listener)
  }

  /** The response is complete, or the client has gone. */
  closed(): void {
    this.#isClosed = true
    this.partial.take()
    for (const listener of this.#onCancel.splice(0)) listener()
  }

  /** @throws HttpError if the request has another method */
  allow(...methods: string[]): void {
    if (methods.includes(this.request.method ?? '')) return
    this.response.setHeader('allow', methods.join(', '))
    throw new HttpError(405, `use ${methods.join(' or ')} here`)
  }

  /** Streams the body to `take`. If `take` throws, the rest is read and discarded. */
  readPieces(take: (chunk: Buffer) => void): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const listener = (chunk: Buffer) => {
        try {
          if (this.partial.length > this.#maxBodyBytes) throw failures.tooLarge()
          if (!this.#isClosed) take(chunk)
        } catch (error) {
          this.request.off('data', listener)
          reject(callErrorOf(error))
        }
      }
      once(this.request.on('data', listener), 'end').then(resolve, reject)
    })
  }

  async body(): Promise<Buffer> {
    await this.readPieces((chunk) => this.partial.add(chunk))
    if (this.#isClosed) throw new CallError(codes.canceled, 'the client has gone')
    return this.partial.take()
  }

  reply(
    status: number,
    type: string,
    body: string | Uint8Array,
    headers: OutgoingHttpHeaders = {},
  ): void {
    if (this.response.headersSent) this.end()
    else
      this.response
        .writeHead(status, {
          ...safeHeaders,
          'content-type': type,
          'content-length': Buffer.byteLength(body),
          ...headers,
        })
        .end(body)
  }

  replyJson(status: number, content: object, headers: OutgoingHttpHeaders = {}): void {
    this.reply(status, 'application/json', `${JSON.stringify(content)}\n`, headers)
  }

  fail(error: CallError): void {
    const { code, message } = error
    if (this.path.startsWith('/v3'))
      return this.replyJson(gatewayStatusOf(error), { error: message, message, code })
    const isAnonymous = message === refusals.userEmpty[1]
    if (isAnonymous || code === codes.unauthenticated || message === refusals.wrongPassword[1]) {
      const why = isAnonymous ? 'this cluster needs a user and a password' : message
      return this.replyJson(401, { error: why }, { 'www-authenticate': 'Basic realm="quorate"' })
    }
    this.replyJson(message === failures.tooLarge().message ? 413 : statusOf(error), {
      error: message,
    })
  }

  get unreadBytes(): number {
    return this.response.writableLength + (this.#body?.heldBytes ?? 0)
  }

  /**
   * Appends to a streaming response.
   * @param heldBytes the size of the message from which the chunks are made
   */
  write(type: string, chunks: Iterable<Chunk>, heldBytes = 0): void {
    if (!this.response.headersSent)
      this.response.writeHead(200, { ...safeHeaders, 'content-type': type })
    this.#streamingBody().write(chunks, heldBytes)
  }

  /** Ends a streaming response. */
  end(): void {
    this.#streamingBody().end()
  }

  #streamingBody(): ResponseBody {
    this.#body ??= new ResponseBody(this.response)
    return this.#body
  }

  openStream(method: StreamMethod, sink: Pick<MessageStream, 'send' | 'end'>): StreamHandler {
    const body = this.#streamingBody()
    const stream = {
      ...sink,
      get isFull() {
        return body.isFull
      },
      onDrain: (listener: () => void) => body.onDrain(listener),
    }
    const handler = method.open(stream, this)
    this.onCancel(() => handler.ended())
    return handler
  }
}
