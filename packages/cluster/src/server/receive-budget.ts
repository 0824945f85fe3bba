import { defaultClientLimits } from '../config/client-flags.ts'
import { failures, maxMessageBytesFor } from '../wire/method.ts'

const maxBytesPerConnection = 32 << 20
const maxTotalBytes = 256 << 20
/** Each connection may always use this much, whatever the others do. */
const guaranteedBytes = 64 << 10

/** The receive budget: bounds the memory held by partly received requests, per connection and in total. */
export class ReceiveBudget {
  readonly #held = new WeakMap<object, number>()
  #bytes = 0
  readonly maxMessageBytes: number

  constructor(maxRequestBytes: number = defaultClientLimits.maxRequestBytes) {
    this.maxMessageBytes = maxMessageBytesFor(maxRequestBytes)
  }

  /** @throws CallError if the budget is exceeded; nothing is charged in that case */
  hold(connection: object, bytes: number): void {
    const held = (this.#held.get(connection) ?? 0) + bytes
    if (bytes > 0 && held > (this.#bytes > maxTotalBytes ? guaranteedBytes : maxBytesPerConnection))
      throw failures.tooMany()
    this.#held.set(connection, held)
    this.#bytes += bytes
  }

  release(connection: object, bytes: number): void {
    this.hold(connection, -bytes)
  }
}

/** A partly received request. Chunks are copied, so that many tiny ones cost no more than their bytes. */
export class PartialRequest {
  length = 0
  readonly #budget: ReceiveBudget
  readonly #connection: object
  #buffer = noBytes

  constructor(budget: ReceiveBudget, connection: object) {
    this.#budget = budget
    this.#connection = connection
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.length)
  }

  /** @throws CallError */
  add(chunk: Uint8Array): void {
    this.#budget.hold(this.#connection, chunk.length)
    const needed = this.length + chunk.length
    if (needed > this.#buffer.length)
      this.#buffer = Buffer.concat([this.bytes], Math.max(needed, 2 * this.length))
    this.#buffer.set(chunk, this.length)
    this.length = needed
  }

  /** Returns the buffered bytes, and empties the buffer. */
  take(): Buffer {
    const { bytes } = this
    this.#budget.release(this.#connection, this.length)
    this.#buffer = noBytes
    this.length = 0
    return bytes
  }
}

const noBytes: Buffer = Buffer.alloc(0)
