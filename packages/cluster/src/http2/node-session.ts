import {
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2'
import type { Socket } from 'node:net'
import { type AcceptExchange, type Exchange, type Http2Session, maxStreams } from './exchange.ts'

/** Serves a connection with `node:http2`. */
export function nodeSession(socket: Socket, accept: AcceptExchange): Http2Session {
  const server = createServer({
    settings: { maxConcurrentStreams: maxStreams },
    maxSessionMemory: 128,
  })
  const unread = { bytes: 0, streamBytes: 0 }
  let session: ServerHttp2Session | undefined
  server.on('session', (opened) => {
    session = opened
  })
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const listener = accept(exchangeOf(stream, headers, unread))
    // A client that goes away resets its stream, and `close` follows.
    stream.on('error', () => {})
    stream.on('data', (chunk: Buffer) => listener.data(chunk))
    stream.on('end', () => listener.halfClosed())
    stream.on('drain', () => listener.drained())
    stream.on('close', () => listener.closed())
  })
  server.emit('connection', socket)
  return {
    get unreadBytes() {
      return socket.destroyed ? 0 : unread.bytes
    },
    get unreadStreamBytes() {
      return unread.streamBytes
    },
    goAway: () => session?.close(),
  }
}

function exchangeOf(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  unread: { bytes: number; streamBytes: number },
): Exchange {
  const isOver = () => stream.destroyed || stream.closed || stream.writableEnded
  return {
    headers: new Map(Object.entries(headers).map(([name, value]) => [name, String(value)])),
    isStreaming: false,
    get isFull() {
      return stream.writableNeedDrain
    },
    begin(fields) {
      if (!isOver()) stream.respond(Object.fromEntries(fields), { waitForTrailers: true })
    },
    send(data) {
      if (isOver()) return
      const streamBytes = this.isStreaming ? data.length : 0
      unread.bytes += data.length
      unread.streamBytes += streamBytes
      stream.write(data, () => {
        unread.bytes -= data.length
        unread.streamBytes -= streamBytes
      })
    },
    finish(fields) {
      if (isOver()) return
      if (!stream.headersSent)
        return stream.respond(Object.fromEntries(fields), { endStream: true })
      stream.once('wantTrailers', () => stream.sendTrailers(Object.fromEntries(fields)))
      stream.end()
    },
  }
}
