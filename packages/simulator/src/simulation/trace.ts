import { mix } from '@quorate/protocol-api'

/**
 * The kinds of events in a trace. Their indexes are part of the trace format and the trace hash, so only
 * append.
 */
export const eventKinds = [
  'start',
  'deliver',
  'timeout',
  'durable',
  'propose',
  'reply',
  'mined',
  'crash',
  'restart',
  'fault',
  'lost',
] as const
export type EventKind = (typeof eventKinds)[number]

/** The index of each kind in `eventKinds`. */
export const eventCode = Object.fromEntries(eventKinds.map((kind, code) => [kind, code])) as {
  readonly [K in EventKind]: number
}

/** One event of a trace. Ids and hashes only: payloads are rebuilt by running the scenario again. */
export interface TraceEvent {
  readonly event: number
  readonly timeMicros: number
  readonly kind: EventKind
  readonly node: number
  /** The sender of a message, the client of a request; -1 if there is none. */
  readonly peer: number
  /** The kind of message, or the number of the timer; -1 if there is none. */
  readonly detail: number
  /** The hash of the payload. */
  readonly payload: number
}

/** Bytes of one recorded event: time (8), node (4), peer (4), payload (4), detail (2), kind (1), unused (1). */
export const traceEventBytes = 24
const twoTo32 = 2 ** 32
const eventsPerChunk = 1 << 14
/** The first chunk starts with this capacity, and doubles. Most runs during shrinking are this short. */
const minEvents = 1 << 7
const forgotten = new DataView(new ArrayBuffer(0))

/**
 * A running hash of all events, and optionally the events themselves as fixed-size records. They are stored
 * in chunks of typed arrays, so that a growing trace causes neither garbage nor copying.
 */
export class Trace {
  /** Events seen so far. */
  length = 0
  /** The event whose step is running: the latest one, apart from messages that were lost in it. */
  current = 0
  readonly #recording: boolean
  readonly #chunks: DataView[] = []
  #first = 0x9e3779b9 | 0
  #second = 0x85ebca6b | 0

  constructor(recording: boolean) {
    this.#recording = recording
  }

  add(
    kind: number,
    timeMicros: number,
    node: number,
    peer: number,
    detail: number,
    payload: number,
  ): void {
    this.addInHalves(kind, timeMicros | 0, (timeMicros / twoTo32) | 0, node, peer, detail, payload)
  }

  /** Like `add`, with the time as two 32-bit halves. V8 would box a larger number to pass it. */
  addInHalves(
    kind: number,
    low: number,
    high: number,
    node: number,
    peer: number,
    detail: number,
    payload: number,
  ): void {
    if (this.#recording)
      this.#store(kind, high * twoTo32 + (low >>> 0), node, peer, detail, payload)
    const who = (node << 16) ^ (peer & 0xffff)
    const what = (kind << 16) ^ (detail & 0xffff)
    const first = mix(
      mix(this.#first, low ^ Math.imul(payload, 0x27d4eb2f)),
      who ^ Math.imul(what, 0x165667b1),
    )
    // Each field enters one lane by itself, so no change of a single field is lost. The lanes
    // combine the fields in different ways, so both collide together only by chance.
    this.#second = mix(mix(this.#second, payload ^ high), first ^ what)
    this.#first = first
    if (kind !== eventCode.lost) this.current = this.length
    this.length += 1
  }

  /** Sixteen hexadecimal digits: equal runs give equal hashes, on every machine. */
  get hash(): string {
    return hexWord(this.#first) + hexWord(this.#second)
  }

  get recorded(): boolean {
    return this.#recording
  }

  /** The recorded event of this number. */
  at(event: number): TraceEvent {
    const chunk = this.#chunks[Math.floor(event / eventsPerChunk)]
    if (!chunk || event >= this.length)
      throw new RangeError(`no event ${event}: the trace has ${this.length}`)
    if (chunk === forgotten) throw new RangeError(`event ${event} was forgotten`)
    return readTraceEvent(chunk, (event % eventsPerChunk) * traceEventBytes, event)
  }

  /** Discards the events before this one, so that a long run uses constant memory. */
  forget(before: number): void {
    const end = Math.floor(before / eventsPerChunk)
    for (let i = end - 1; i >= 0 && this.#chunks[i] !== forgotten; i--) this.#chunks[i] = forgotten
  }

  /** All recorded events, `traceEventBytes` each. */
  bytes(): Uint8Array {
    const all = new Uint8Array(this.length * traceEventBytes)
    let start = 0
    for (const piece of this.pieces()) {
      all.set(piece, start)
      start += piece.length
    }
    return all
  }

  /** Yields the same bytes as a sequence of chunks, without copying. */
  *pieces(): Iterable<Uint8Array> {
    let left = this.length * traceEventBytes
    for (const chunk of this.#chunks) {
      const length = Math.min(chunk.byteLength, left)
      yield new Uint8Array(chunk.buffer, 0, length)
      left -= length
    }
  }

  #chunkWithRoom(offset: number): DataView {
    const chunks = this.#chunks
    if (offset === 0) {
      const events = this.length === 0 ? minEvents : eventsPerChunk
      chunks.push(new DataView(new ArrayBuffer(events * traceEventBytes)))
    }
    const last = chunks[chunks.length - 1] as DataView
    if (offset < last.byteLength) return last
    const grown = new Uint8Array(2 * offset)
    grown.set(new Uint8Array(last.buffer))
    chunks[0] = new DataView(grown.buffer)
    return chunks[0]
  }

  #store(
    kind: number,
    timeMicros: number,
    node: number,
    peer: number,
    detail: number,
    payload: number,
  ): void {
    const offset = (this.length % eventsPerChunk) * traceEventBytes
    const chunk = this.#chunkWithRoom(offset)
    chunk.setFloat64(offset, timeMicros, true)
    chunk.setInt32(offset + 8, node, true)
    chunk.setInt32(offset + 12, peer, true)
    chunk.setInt32(offset + 16, payload, true)
    chunk.setInt16(offset + 20, detail, true)
    chunk.setUint8(offset + 22, kind)
  }
}

/**
 * Reads one fixed-size record.
 * @throws RangeError if its kind is unknown
 */
export function readTraceEvent(view: DataView, offset: number, event: number): TraceEvent {
  const kind = eventKinds[view.getUint8(offset + 22)]
  if (kind === undefined) throw new RangeError(`event ${event} is of no known kind`)
  return {
    event,
    timeMicros: view.getFloat64(offset, true),
    kind,
    node: view.getInt32(offset + 8, true),
    peer: view.getInt32(offset + 12, true),
    detail: view.getInt16(offset + 20, true),
    payload: view.getInt32(offset + 16, true),
  }
}

function hexWord(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
