import type { Socket } from 'node:net'
import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'
import { type AcceptExchange, type Http2Session, maxStreams } from './exchange.ts'
import {
  ConnectionError,
  checkPriority,
  contentOf,
  errorCodes,
  type Frame,
  FrameOutput,
  firstWindowBytes,
  frameAt,
  headBytes,
  maxInt31,
  preface,
  uint32s,
} from './frames.ts'
import { maxHeaderBytes, RequestDecoder } from './hpack.ts'
import { isOrdinary, requestFields } from './request-fields.ts'
import { receiveWindowBytes, serverSettings, windowOfSettings } from './settings.ts'
import { Sender, Stream } from './stream.ts'

/** After this many frames, yield to other connections and to the node's peers. */
const framesPerTurn = 512
/**
 * Backpressure: stop reading while the client has this much unread data. Its PING and SETTINGS frames all
 * need replies.
 */
const maxUnsentBytes = 1 << 20
const maxHeaderFrames = 16
/** Frames may still arrive on streams that we have reset. This many such streams are remembered. */
const maxResets = 1_024
/** The time that a client gets to read the final GOAWAY. */
const lingerMs = 1_000
const lastPing = Buffer.from('draining')
const noBytes: Buffer = Buffer.alloc(0)

/**
 * Serves a connection with the built-in HTTP/2 server (RFC 9113). It has no push and no priorities, since
 * gRPC needs neither.
 */
export function builtInSession(socket: Socket, accept: AcceptExchange): Http2Session {
  return new Session(socket, accept)
}

class Session implements Http2Session {
  readonly #socket: Socket
  readonly #accept: AcceptExchange
  readonly #output: FrameOutput
  readonly #sender: Sender
  readonly #decoder = new RequestDecoder()
  readonly #streams = new Map<number, Stream>()
  readonly #resets = new Set<number>()
  #input = noBytes
  #hasPreface = false
  #hasSettings = false
  /** `warned`: the first GOAWAY was sent. `draining`: the client has acknowledged the PING that followed it. */
  #state: 'open' | 'warned' | 'draining' | 'ended' = 'open'
  #lastStream = 0
  /** The last stream that a GOAWAY has named. A later one must not name a higher stream (section 6.8). */
  #lastServed = maxInt31
  /** Caches the last validation: repeated headers decode to the identical array. */
  #checked:
    | { readonly list: unknown; readonly headers: ReturnType<typeof requestFields> }
    | undefined
  #owedBytes = 0
  #framesLeft = framesPerTurn
  #isWaiting = false
  /** A header block that continues in CONTINUATION frames. */
  #unfinished: { readonly first: Frame; readonly pieces: Buffer[] } | undefined

  constructor(socket: Socket, accept: AcceptExchange) {
    this.#socket = socket
    this.#accept = accept
    this.#output = new FrameOutput(socket, () => this.#sender.pump())
    this.#sender = new Sender(this.#output, (stream) => {
      if (stream.isRequestComplete) this.#remove(stream)
      else this.#reset(stream.id, errorCodes.none)
    })
    this.#output.add(frameTypes.settings, 0, 0, serverSettings)
    this.#output.add(frameTypes.windowUpdate, 0, 0, uint32s(receiveWindowBytes - firstWindowBytes))
    socket.on('data', (chunk: Buffer) => {
      if (this.#state === 'ended') return
      this.#input = this.#input.length === 0 ? chunk : Buffer.concat([this.#input, chunk])
      this.#read()
    })
    const end = () => this.#end()
    socket.on('end', end).on('error', end).on('close', end).resume()
  }

  get unreadBytes(): number {
    return this.#socket.destroyed ? 0 : this.#sender.queuedBytes + this.#output.unsentBytes
  }

  get unreadStreamBytes(): number {
    return this.#sender.streamingBytes
  }

  /** Streams that the client opens until it has answered the ping are still served (section 6.8). */
  goAway(): void {
    if (this.#state !== 'open') return
    this.#state = 'warned'
    this.#output.add(frameTypes.goAway, 0, 0, uint32s(maxInt31, errorCodes.none))
    this.#output.add(frameTypes.ping, 0, 0, lastPing)
  }

  #read(): void {
    try {
      const { streamWindow } = this.#sender
      if (this.#hasPreface || this.#takePreface()) this.#takeFrames()
      if (this.#sender.streamWindow !== streamWindow)
        for (const stream of this.#streams.values()) stream.growWindow(0)
      this.#sender.pump()
    } catch (error) {
      const code = error instanceof ConnectionError ? error.code : errorCodes.internal
      const why = Buffer.from((error as Error).message.slice(0, 200))
      this.#output.add(
        frameTypes.goAway,
        0,
        0,
        Buffer.concat([uint32s(Math.min(this.#lastStream, this.#lastServed), code), why]),
      )
      this.#end()
    }
  }

  #takePreface(): boolean {
    if (this.#input.length < preface.length) return false
    if (!preface.equals(this.#input.subarray(0, preface.length)))
      throw new ConnectionError('protocol', 'this is not HTTP/2')
    this.#input = this.#input.subarray(preface.length)
    this.#hasPreface = true
    return true
  }

  #takeFrames(): void {
    const input = this.#input
    let start = 0
    for (; this.#framesLeft > 0 && this.#state !== 'ended'; this.#framesLeft -= 1) {
      const frame = frameAt(input, start)
      if (frame === undefined) break
      start += headBytes + frame.payload.length
      this.#take(frame)
    }
    this.#input = start === input.length ? noBytes : input.subarray(start)
    if (this.#framesLeft <= 0 && !this.#isWaiting) this.#waitForTurn()
  }

  #waitForTurn(): void {
    const resume = () => {
      this.#isWaiting = false
      this.#framesLeft = framesPerTurn
      this.#read()
      if (!this.#isWaiting) this.#socket.resume()
    }
    this.#isWaiting = true
    this.#socket.pause()
    if (this.#socket.writableLength > maxUnsentBytes) this.#socket.once('drain', resume)
    else setImmediate(resume)
  }

  #take(frame: Frame): void {
    if (
      !this.#hasSettings &&
      (frame.type !== frameTypes.settings || frame.flags & flags.acknowledge)
    )
      throw new ConnectionError('protocol', 'the first frame must be SETTINGS')
    this.#hasSettings = true
    if (this.#unfinished)
      return this.#continueHeaders(frame, this.#unfinished.first, this.#unfinished.pieces)
    switch (frame.type) {
      case frameTypes.headers:
        if (frame.flags & flags.endHeaders) this.#takeHeaders(frame, contentOf(frame))
        else this.#unfinished = { first: frame, pieces: [contentOf(frame)] }
        return
      case frameTypes.data:
        return this.#takeData(frame)
      case frameTypes.windowUpdate:
        return this.#takeWindowUpdate(frame)
      case frameTypes.ping:
        return this.#takePing(frame)
      case frameTypes.settings:
        return this.#takeSettings(frame)
      case frameTypes.reset:
        return this.#remove(this.#streamOf(frame))
      case frameTypes.priority:
        return checkPriority(frame, 0)
      case frameTypes.pushPromise:
      case frameTypes.continuation:
        throw new ConnectionError('protocol', `a frame of type ${frame.type} is unexpected`)
      default:
      // A client's GOAWAY forbids only push. Unknown frames must be ignored.
    }
  }

  #continueHeaders(frame: Frame, first: Frame, pieces: Buffer[]): void {
    if (frame.type !== frameTypes.continuation || frame.stream !== first.stream)
      throw new ConnectionError('protocol', 'the headers are interrupted')
    pieces.push(frame.payload)
    const block = Buffer.concat(pieces)
    if (pieces.length > maxHeaderFrames || block.length > maxHeaderBytes)
      throw new ConnectionError('excessiveLoad', 'the headers are too long')
    if ((frame.flags & flags.endHeaders) === 0) return
    this.#unfinished = undefined
    this.#takeHeaders(first, block)
  }

  #takeHeaders(frame: Frame, block: Buffer): void {
    const id = frame.stream
    // Decode even if the stream is refused, since the HPACK table must stay in sync with the client's.
    const list = this.#decoder.decode(block)
    this.#framesLeft -= block.length >> 8
    if (id % 2 === 0) throw new ConnectionError('protocol', "a client's streams have odd numbers")
    if (id <= this.#lastStream) return this.#takeTrailers(frame, list.every(isOrdinary))
    this.#lastStream = id
    if (list !== this.#checked?.list) this.#checked = { list, headers: requestFields(list) }
    const { headers } = this.#checked
    if (headers === undefined) return this.#reset(id, errorCodes.protocol)
    if (this.#state === 'draining' || this.#streams.size >= maxStreams)
      return this.#reset(id, errorCodes.refusedStream)
    const stream = new Stream(id, headers, this.#sender)
    this.#streams.set(id, stream)
    stream.listener = this.#accept(stream)
    if (frame.flags & flags.endStream) this.#completeRequest(stream)
  }

  #takeTrailers(frame: Frame, areWellFormed: boolean): void {
    const id = frame.stream
    const stream = this.#streams.get(id)
    if (this.#resets.has(id)) return
    if (stream === undefined)
      throw new ConnectionError(
        id === this.#lastStream ? 'streamClosed' : 'protocol',
        `stream ${id} is closed`,
      )
    if (stream.isRequestComplete) this.#reset(id, errorCodes.streamClosed)
    else if (areWellFormed && frame.flags & flags.endStream) this.#completeRequest(stream)
    else this.#reset(id, errorCodes.protocol)
  }

  #takeData(frame: Frame): void {
    const stream = this.#streamOf(frame)
    const data = contentOf(frame)
    this.#owedBytes = this.#reopen(0, this.#owedBytes + frame.payload.length)
    // One frame may hold thousands of tiny messages.
    this.#framesLeft -= data.length >> 8
    if (stream === undefined || stream.isRequestComplete)
      return this.#reset(frame.stream, errorCodes.streamClosed)
    stream.owedBytes = this.#reopen(stream.id, stream.owedBytes + frame.payload.length)
    stream.receivedBytes += data.length
    if (data.length > 0) stream.listener?.data(data)
    if (frame.flags & flags.endStream) this.#completeRequest(stream)
  }

  /**
   * Sends WINDOW_UPDATE once half of the window is used.
   * @returns the bytes that are not yet credited
   */
  #reopen(id: number, owedBytes: number): number {
    if (owedBytes < receiveWindowBytes / 2) return owedBytes
    this.#output.add(frameTypes.windowUpdate, 0, id, uint32s(owedBytes))
    return 0
  }

  #completeRequest(stream: Stream): void {
    const { headers, receivedBytes, id } = stream
    stream.isRequestComplete = true
    if (Number(headers.get('content-length') ?? receivedBytes) === receivedBytes)
      stream.listener?.halfClosed()
    else this.#reset(id, errorCodes.protocol)
  }

  #takeWindowUpdate(frame: Frame): void {
    const bytes = frame.payload.readInt32BE(0) & maxInt31
    if (bytes === 0) throw new ConnectionError('protocol', 'a window increment is 0')
    if (frame.stream === 0) {
      this.#sender.connectionWindow += bytes
      if (this.#sender.connectionWindow > maxInt31)
        throw new ConnectionError('flowControl', 'the window is too large')
      return
    }
    const stream = this.#streamOf(frame)
    stream?.growWindow(bytes)
    if (stream && stream.window > maxInt31) this.#reset(stream.id, errorCodes.flowControl)
  }

  #takePing(frame: Frame): void {
    if ((frame.flags & flags.acknowledge) === 0)
      return this.#output.add(frameTypes.ping, flags.acknowledge, 0, frame.payload)
    if (this.#state !== 'warned' || !frame.payload.equals(lastPing)) return
    this.#state = 'draining'
    this.#lastServed = this.#lastStream
    this.#output.add(frameTypes.goAway, 0, 0, uint32s(this.#lastStream, errorCodes.none))
    if (this.#streams.size === 0) this.#end()
  }

  #takeSettings(frame: Frame): void {
    if (frame.flags & flags.acknowledge) {
      if (frame.payload.length > 0)
        throw new ConnectionError('frameSize', 'an acknowledgement has content')
      return
    }
    this.#sender.streamWindow = windowOfSettings(frame.payload) ?? this.#sender.streamWindow
    this.#output.add(frameTypes.settings, flags.acknowledge, 0, noBytes)
  }

  /** Undefined if it is closed. */
  #streamOf({ stream: id }: Frame): Stream | undefined {
    if (id > this.#lastStream)
      throw new ConnectionError('protocol', `stream ${id} was never opened`)
    return this.#streams.get(id)
  }

  #reset(id: number, code: number): void {
    if (this.#resets.has(id)) return
    if (this.#resets.size === maxResets) this.#resets.clear()
    this.#resets.add(id)
    this.#output.add(frameTypes.reset, 0, id, uint32s(code))
    this.#remove(this.#streams.get(id))
  }

  #remove(stream: Stream | undefined): void {
    if (stream && this.#streams.delete(stream.id)) stream.close()
    if (this.#state === 'draining' && this.#streams.size === 0) this.#end()
  }

  #end(): void {
    if (this.#state === 'ended') return
    this.#state = 'ended'
    for (const stream of this.#streams.values()) this.#remove(stream)
    this.#output.flush()
    this.#socket.end()
    setTimeout(() => this.#socket.destroy(), lingerMs).unref()
  }
}
