import { freeBuffer } from '@quorate/operating-system/free-buffer'
import type { Encoded } from '@quorate/state-machines/etcd'
import type { Exchange, ExchangeListener, Fields } from '../http2/exchange.ts'
import {
  CallError,
  type Caller,
  type Connection,
  callErrorOf,
  codes,
  type MessageStream,
  type StreamHandler,
  type UnaryMethod,
} from '../wire/method.ts'
import { methodAt, type OptionalService } from './optional-service.ts'
import { PartialRequest, type ReceiveBudget } from './receive-budget.ts'

/** gRPC prefixes each message with a compression flag (1 byte) and a length (4 bytes). */
const prefixBytes = 5
const responseHeaders: Fields = new Map([
  [':status', '200'],
  ['content-type', 'application/grpc'],
])
const success: Fields = new Map([['grpc-status', '0']])
const unitsMs = new Map(
  Object.entries({ H: 3_600_000, M: 60_000, S: 1_000, m: 1, u: 1e-3, n: 1e-6 }),
)
/** A shorter message is copied behind its prefix, so that both go into one frame. */
const maxCopiedBytes = 16 << 10
const callBytes = 1_024
const fieldBytes = 64
const maxTimerMs = 2 ** 31 - 1
const noBytes = new Uint8Array()

/** One gRPC call on an HTTP/2 stream. */
export class GrpcCall implements ExchangeListener, MessageStream, Caller {
  readonly connection: Connection
  readonly token: string | undefined
  readonly needsLeader: boolean
  readonly #exchange: Exchange
  readonly #budget: ReceiveBudget
  /** The unary method, until its request has arrived. */
  #unary: UnaryMethod | undefined
  #handler: StreamHandler | undefined
  #partial: PartialRequest | undefined
  #deadline: NodeJS.Timeout | undefined
  #onDrain: (() => void) | undefined
  #onCancel: (() => void) | undefined
  #heldBytes = 0
  #hasBegun = false
  #hasEnded = false

  constructor(
    exchange: Exchange,
    connection: Connection,
    service: OptionalService | CallError,
    budget: ReceiveBudget,
  ) {
    const { headers } = exchange
    this.#exchange = exchange
    this.#budget = budget
    this.connection = connection
    this.token = headers.get('token') ?? headers.get('authorization')
    this.needsLeader = headers.get('hasleader') === 'true'
    if (!headers.get('content-type')?.startsWith('application/grpc')) {
      this.#hasEnded = true
      exchange.finish(new Map([[':status', '415']]))
      return
    }
    try {
      if (service instanceof CallError) throw service
      this.#hold(headers)
      const method = methodAt(service, headers.get(':path') ?? '')
      exchange.isStreaming = method.kind === 'stream'
      if (method.kind === 'unary') this.#unary = method
      else this.#handler = method.open(this, this)
      this.#setDeadline(headers.get('grpc-timeout'))
    } catch (error) {
      this.end(callErrorOf(error))
    }
  }

  get isFull(): boolean {
    return this.#exchange.isFull
  }

  onDrain(listener: () => void): void {
    this.#onDrain = listener
  }

  onCancel(listener: () => void): void {
    if (this.#hasEnded) listener()
    else this.#onCancel = listener
  }

  send(message: Uint8Array): void {
    if (this.#hasEnded) return
    if (message.length <= maxCopiedBytes) return this.#beginMessage(message.length, message)
    this.#beginMessage(message.length, noBytes)
    this.#exchange.send(message)
  }

  respondInPieces({ pieces, length }: Encoded): void {
    if (this.#hasEnded) return
    this.#beginMessage(length, noBytes)
    for (const piece of pieces) this.#exchange.send(piece, freeBuffer)
    this.end()
  }

  end(error?: CallError): void {
    if (this.#hasEnded) return
    this.closed()
    const status = error ? statusOf(error) : success
    this.#exchange.finish(this.#hasBegun ? status : new Map([...responseHeaders, ...status]))
  }

  data(chunk: Buffer): void {
    if (this.#hasEnded) return
    try {
      this.#split(chunk)
    } catch (error) {
      this.end(callErrorOf(error))
    }
  }

  halfClosed(): void {
    if (this.#unary || this.#partial?.length)
      this.end(new CallError(codes.internal, 'the request is cut off'))
    else this.#handler?.halfClosed?.()
  }

  drained(): void {
    this.#onDrain?.()
  }

  closed(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    clearTimeout(this.#deadline)
    this.#partial?.take()
    this.#budget.release(this.connection, this.#heldBytes)
    this.#handler?.ended()
    this.#onCancel?.()
  }

  /** Sends the prefix of a message of `length` bytes, in one frame with the first of them. */
  #beginMessage(length: number, first: Uint8Array): void {
    if (!this.#hasBegun) this.#exchange.begin(responseHeaders)
    this.#hasBegun = true
    const frame = Buffer.allocUnsafe(prefixBytes + first.length)
    frame[0] = 0
    frame.writeUInt32BE(length, 1)
    frame.set(first, prefixBytes)
    this.#exchange.send(frame)
  }

  /** Charges the call to the receive budget: it uses memory even if it never sends a message. */
  #hold(headers: Fields): void {
    let bytes = callBytes
    for (const [name, value] of headers) bytes += name.length + value.length + fieldBytes
    this.#budget.hold(this.connection, bytes)
    this.#heldBytes = bytes
  }

  #split(chunk: Buffer): void {
    let bytes = chunk
    if (this.#partial?.length) {
      this.#partial.add(chunk)
      if (endOfMessage(this.#partial.bytes, 0, this.#budget) > this.#partial.length) return
      bytes = this.#partial.take()
    }
    for (let start = 0; start < bytes.length && !this.#hasEnded; ) {
      const end = endOfMessage(bytes, start, this.#budget)
      if (end <= bytes.length) this.#take(bytes.subarray(start + prefixBytes, end))
      else {
        this.#partial ??= new PartialRequest(this.#budget, this.connection)
        this.#partial.add(bytes.subarray(start))
      }
      start = end
    }
  }

  #take(request: Uint8Array): void {
    this.#handler?.message(request)
    this.#unary?.answer(request, this).then(
      (response) => {
        this.send(response)
        this.end()
      },
      (error: unknown) => this.end(callErrorOf(error)),
    )
    this.#unary = undefined
  }

  #setDeadline(timeout: string | undefined): void {
    if (timeout === undefined) return
    const timeoutMs = Math.ceil(
      Number(timeout.slice(0, -1)) * Number(unitsMs.get(timeout.slice(-1))),
    )
    if (!(timeoutMs >= 0 && timeoutMs < maxTimerMs)) return
    this.#deadline = setTimeout(
      () => this.end(new CallError(codes.deadlineExceeded, 'context deadline exceeded')),
      timeoutMs,
    )
  }
}

/** The end offset of the message at `start`. It lies beyond the buffer if the message is incomplete. */
function endOfMessage(bytes: Buffer, start: number, { maxMessageBytes }: ReceiveBudget): number {
  if (bytes.length < start + prefixBytes) return start + prefixBytes
  if (bytes[start] !== 0)
    throw new CallError(codes.unimplemented, 'compressed messages are not supported')
  const length = bytes.readUInt32BE(start + 1)
  if (length <= maxMessageBytes) return start + prefixBytes + length
  throw new CallError(
    codes.resourceExhausted,
    `grpc: received message larger than max (${length} vs. ${maxMessageBytes})`,
  )
}

function statusOf({ code, message }: CallError): Fields {
  // Escape as little as possible: some clients do not decode `%3A` to a colon.
  const text = message
    .slice(0, 1_000)
    .toWellFormed()
    .replace(/[^ -$&-~]+/g, encodeURIComponent)
  return new Map([
    ['grpc-status', String(code)],
    ['grpc-message', text],
  ])
}
