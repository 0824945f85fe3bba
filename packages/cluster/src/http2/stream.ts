import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'
import type { Exchange, ExchangeListener, Fields } from './exchange.ts'
import { type FrameOutput, firstWindowBytes, maxPayloadBytes } from './frames.ts'
import { encodeFields } from './hpack.ts'

/** A stream with this much queued data reports backpressure. */
const fullBytes = 64 << 10
/**
 * Data stays queued in its stream while the socket buffers this much, so that short responses can overtake
 * long ones.
 */
const maxUnsentBytes = 256 << 10

interface QueuedData {
  readonly data: Uint8Array
  readonly release: ((data: Uint8Array) => void) | undefined
  sentBytes: number
}

/** Sends the data of a connection's streams round-robin, within the client's flow-control windows. */
export class Sender {
  readonly output: FrameOutput
  readonly finished: (stream: Stream) => void
  connectionWindow = firstWindowBytes
  /** The initial window of each stream. */
  streamWindow = firstWindowBytes
  queuedBytes = 0
  /** The part of `queuedBytes` that belongs to streaming exchanges. */
  streamingBytes = 0
  /** The streams that have data, and room in their own windows. */
  readonly ready = new Set<Stream>()

  constructor(output: FrameOutput, finished: (stream: Stream) => void) {
    this.output = output
    this.finished = finished
  }

  /** The maximum size of the next DATA frame. */
  get roomBytes(): number {
    return this.output.unsentBytes < maxUnsentBytes
      ? Math.min(this.connectionWindow, maxPayloadBytes)
      : 0
  }

  pump(): void {
    for (const stream of this.ready) {
      if (this.roomBytes <= 0) return
      this.ready.delete(stream)
      stream.sendFrame()
    }
  }
}

/** One request and its response. */
export class Stream implements Exchange {
  readonly id: number
  readonly headers: Fields
  listener: ExchangeListener | undefined
  isRequestComplete = false
  isStreaming = false
  receivedBytes = 0
  /** Bytes received since the last WINDOW_UPDATE. */
  owedBytes = 0
  readonly #sender: Sender
  /** The difference between its window and the initial window. */
  #credit = 0
  readonly #queue: QueuedData[] = []
  #queuedBytes = 0
  #trailers: Fields | undefined
  #takesMore = true

  constructor(id: number, headers: Fields, sender: Sender) {
    this.id = id
    this.headers = headers
    this.#sender = sender
  }

  get isFull(): boolean {
    return this.#queuedBytes >= fullBytes
  }

  get window(): number {
    return this.#sender.streamWindow + this.#credit
  }

  begin(headers: Fields): void {
    if (this.#takesMore) this.#sendHeaders(headers, 0)
  }

  send(data: Uint8Array, release?: (data: Uint8Array) => void): void {
    if (!this.#takesMore) return
    if (this.#queue.length === 0 && data.length <= this.#roomBytes) return this.#sendData(data)
    this.#queue.push({ data, release, sentBytes: 0 })
    this.#countQueued(data.length)
    this.growWindow(0)
    this.#sender.pump()
  }

  finish(fields: Fields): void {
    if (!this.#takesMore) return
    this.#takesMore = false
    this.#trailers = fields
    if (this.#queue.length === 0) this.#emptied()
  }

  /** Grows the window, and queues the stream for sending if it has data. */
  growWindow(bytes: number): void {
    this.#credit += bytes
    if (this.#queue.length > 0 && this.window > 0) this.#sender.ready.add(this)
  }

  sendFrame(): void {
    const queued = this.#queue[0] as QueuedData
    const { data, sentBytes } = queued
    const length = Math.min(data.length - sentBytes, this.#roomBytes)
    if (length <= 0) return
    this.#sendData(data.subarray(sentBytes, sentBytes + length))
    this.#countQueued(-length)
    queued.sentBytes += length
    if (queued.sentBytes === data.length) {
      this.#queue.shift()
      queued.release?.(data)
    }
    if (this.#queue.length > 0) this.growWindow(0)
    else this.#emptied()
  }

  close(): void {
    this.#takesMore = false
    if (this.#queue.length > 0) {
      this.#queue.length = 0
      this.#countQueued(-this.#queuedBytes)
      this.#sender.ready.delete(this)
    }
    this.listener?.closed()
  }

  get #roomBytes(): number {
    return Math.min(this.window, this.#sender.roomBytes)
  }

  #emptied(): void {
    // Deferred, because the listener may be in the middle of a `send`.
    if (this.#trailers === undefined) return queueMicrotask(() => this.listener?.drained())
    this.#sendHeaders(this.#trailers, flags.endStream)
    this.#sender.finished(this)
  }

  #sendHeaders(fields: Fields, moreFlags: number): void {
    this.#sender.output.add(
      frameTypes.headers,
      flags.endHeaders | moreFlags,
      this.id,
      encodeFields(fields),
    )
  }

  #sendData(data: Uint8Array): void {
    this.#credit -= data.length
    this.#sender.connectionWindow -= data.length
    this.#sender.output.add(frameTypes.data, 0, this.id, data)
  }

  #countQueued(bytes: number): void {
    this.#queuedBytes += bytes
    this.#sender.queuedBytes += bytes
    if (this.isStreaming) this.#sender.streamingBytes += bytes
  }
}
