import { pluralize } from '@quorate/primitives/quantity'
import type { SocketEvent } from '../../messages/sockets.ts'
import { Http2Words } from './http2-words.ts'
import { PostgresWords, type SqlSegment } from './postgres-words.ts'
import { RedisWords } from './redis-words.ts'
import type { Placement } from './segment-queue.ts'
import {
  joined,
  type ProtocolReader,
  type SegmentWords,
  type Side,
  textOf,
} from './segment-words.ts'
import { batchOutput, type HostOutput, http2Output, plainOutput, routeOf } from './sent-words.ts'

// Node.js and browsers both have it, but ECMAScript's own types do not.
declare function atob(base64: string): string

/** Only this much of a segment's base64 is read. It covers the headers of an ordinary request. */
const maxHeadCharacters = 1_600

const errorLabels = { ECONNREFUSED: 'refusal', ECONNRESET: 'reset', ETIMEDOUT: 'timeout' }
const frameNames: { readonly [opcode: number]: string } = {
  1: 'text',
  2: 'binary',
  8: 'close',
  9: 'ping',
  10: 'pong',
}

/** Puts what one connection carries into words. It knows HTTP/1.1, WebSocket, HTTP/2, Redis, PostgreSQL and the beginning of TLS. */
export class ConnectionWords {
  readonly name: string
  #protocol: 'TLS' | 'WebSocket' | 'other' | undefined
  /** One for each protocol that the connection may still speak. */
  #readers: readonly ProtocolReader[] = [new Http2Words(), new RedisWords(), new PostgresWords()]
  readonly #bytesWritten = { client: 0, server: 0 }
  /** The route of the latest request in HTTP/1.1. */
  #route: string | undefined

  constructor(number: number) {
    this.name = `#${number}`
  }

  /** Its bytes and their number then differ from run to run, since OpenSSL's randomness does not follow the seed. */
  get isEncrypted(): boolean {
    return this.#protocol === 'TLS'
  }

  /** Present if the connection is a session of PostgreSQL. */
  get session(): PostgresWords | undefined {
    const reader = this.#readers.find((one) => one instanceof PostgresWords)
    return reader?.hasBegun ? reader : undefined
  }

  /** @returns the position of the write among all bytes that this side has written */
  wrote(side: Side, base64: string): number {
    this.#detectProtocol(base64)
    if (this.#readers.length > 0) {
      const bytes = atob(base64)
      this.#readers = this.#readers.filter((reader) => reader.read(side, bytes))
    }
    const position = this.#bytesWritten[side]
    this.#bytesWritten[side] += byteLengthOf(base64)
    return position
  }

  /**
   * What a write is, after `wrote` has read it.
   * @returns undefined if it only continues a message, or sets up the connection
   */
  outputOf(side: Side, position: number, base64: string): HostOutput | undefined {
    const span = { start: position, end: position + byteLengthOf(base64) }
    if (this.isEncrypted) return { words: 'sends TLS data' }
    if (this.session) return this.session.outputIn(side, span)
    const redis = this.#readers.find((reader) => reader instanceof RedisWords)
    if (redis && side === 'client') return batchOutput(redis.commandsIn(span))
    const [frames] = this.#readers.flatMap((reader) => reader.wordsOf(side, span))
    if (frames) return redis || frames.label.startsWith('HTTP/2') ? undefined : http2Output(frames)
    const head = headOf([base64])
    if (this.#protocol === 'WebSocket' && !head.startsWith('HTTP/'))
      return plainOutput(frameWords(head, span.end - position))
    const label = httpWords(head)?.label
    if (label === undefined)
      return this.#route === undefined
        ? plainOutput({ label: 'data', detail: textOf(head) ?? '' })
        : undefined
    if (side === 'client') this.#route = routeOf(label)
    // A server also answers a connection on which no request has come in time.
    if (this.#route === undefined) return { words: `answers ${label.slice(0, 3)}` }
    const words = side === 'client' ? 'sends' : `answers ${label.slice(0, 3)} to`
    return { words: `${words} ${this.#route}`, isRead: this.#route.startsWith('GET ') }
  }

  /** Undefined unless the event has data of a session of PostgreSQL. */
  sqlOf(event: SocketEvent, sender: Side, { position = 0 }: Placement): SqlSegment | undefined {
    if (event.type !== 'data' || !this.session) return undefined
    const span = { start: position, end: position + lengthOf(event.writes) }
    const { mayHoldLock } = this.session
    return { session: this.name, sender, kind: this.session.kindIn(sender, span), mayHoldLock }
  }

  /** Protocols such as PostgreSQL's start TLS after some plain text, so every write may begin a handshake. */
  #detectProtocol(base64: string): void {
    if (this.#protocol === 'TLS' || this.#protocol === 'WebSocket') return
    // A record of the type handshake, in version 3.x, with a ClientHello.
    if (base64.startsWith('FgM') && atob(base64.slice(0, 8))[5] === '\x01') this.#protocol = 'TLS'
    else this.#protocol = atob(base64.slice(0, 16)) === 'HTTP/1.1 101' ? 'WebSocket' : 'other'
  }

  /** Few events are ever shown, so the words are made only then. */
  of(
    event: SocketEvent,
    sender: Side,
    { position = 0, isContinuation }: Placement,
  ): () => SegmentWords {
    const { name } = this
    if (event.type === 'accept')
      return () => ({ label: 'connect', detail: `${name} to port ${event.port}` })
    if (event.type === 'error') return () => ({ label: errorLabels[event.code], detail: name })
    if (event.type !== 'data') {
      const label = { connected: 'accept', end: 'close', window: 'window' }[event.type]
      return () => ({ label, detail: name })
    }
    if (this.isEncrypted) return () => ({ label: 'TLS data', detail: name })
    const isWebSocket = this.#protocol === 'WebSocket' && !isContinuation
    const length = lengthOf(event.writes)
    const isShort = length < maxHeadCharacters
    const { writes } = event
    // A long segment is decoded at once, so that the trace does not keep all of it.
    const source = isShort ? writes : headOf(writes)
    const readers = this.#readers
    const span = { start: position, end: position + length }
    return () => {
      const head = typeof source === 'string' ? source : headOf(source)
      const { label, detail } =
        joined(readers.flatMap((reader) => reader.wordsOf(sender, span))) ??
        httpWords(head) ??
        (isWebSocket ? frameWords : plainWords)(head, length)
      return { label, detail: detail === '' ? name : `${name}, ${detail}` }
    }
  }
}

function lengthOf(writes: readonly string[]): number {
  return writes.reduce((sum, one) => sum + byteLengthOf(one), 0)
}

function byteLengthOf(base64: string): number {
  return (base64.length / 4) * 3 - (base64.endsWith('==') ? 2 : base64.endsWith('=') ? 1 : 0)
}

/** The first bytes, one in each character. */
function headOf(writes: readonly string[]): string {
  let head = ''
  for (const base64 of writes) {
    if (head.length >= maxHeadCharacters) break
    head += atob(base64.slice(0, maxHeadCharacters))
    if (base64.length > maxHeadCharacters) break
  }
  return head
}

function httpWords(head: string): SegmentWords | undefined {
  const [, request, status] =
    /^(?:([A-Z]+ [!-~]+) HTTP\/1\.[01]|HTTP\/1\.[01] ([ -~]+))\r\n/.exec(head) ?? []
  const label = request ?? status
  if (label === undefined) return undefined
  const [headers = '', ...rest] = head.split('\r\n\r\n')
  const body = rest.join('\r\n\r\n')
  const isChunked = /^transfer-encoding: chunked/im.test(headers)
  return {
    label: textOf(label) ?? '',
    detail: textOf(isChunked ? (body.split('\r\n')[1] ?? '') : body) ?? '',
  }
}

/** The first frame of a segment, as in section 5.2 of RFC 6455. */
function frameWords(head: string, length: number): SegmentWords {
  const [first, second] = [head.charCodeAt(0), head.charCodeAt(1)]
  const name = frameNames[first & 0x0f]
  if (name === undefined) return plainWords(head, length)
  const size = second & 0x7f
  const maskAt = size === 126 ? 4 : size === 127 ? 10 : 2
  const mask = second & 0x80 ? head.slice(maskAt, maskAt + 4) : ''
  const masked = head.slice(maskAt + mask.length).slice(0, size)
  const payload = Array.from(masked, (one, i) =>
    String.fromCharCode(one.charCodeAt(0) ^ (mask.charCodeAt(i % 4) || 0)),
  ).join('')
  const text = name === 'text' ? textOf(payload) : undefined
  return { label: `WebSocket ${name}`, detail: text ?? pluralize(length, 'byte') }
}

function plainWords(head: string, length: number): SegmentWords {
  return { label: 'data', detail: textOf(head) ?? pluralize(length, 'byte') }
}
