// A native HTTP/2 session reads from the native handle of its socket and writes to it, without the handle's replaced
// methods. This module gives the session a `JSStream` instead, and connects that stream to the handle's methods.

import type { Http2Session } from 'node:http2'
import type { Socket } from 'node:net'
import { JSStream, type JsStream, override, ownerKey, streams } from '../bindings.ts'
import type { SocketLink } from '../host-sockets.ts'
import { FrameSplitter } from './frame-splitter.ts'

const { nextTick } = process

interface NativeSession {
  readonly [ownerKey]: Http2Session
  consume(stream: object): void
}

/** The handle of a TCP or TLS socket. */
interface SocketHandle {
  readonly [ownerKey]: Socket
  onread(buffer?: ArrayBufferLike): unknown
  readStart(): number
  readStop(): number
  writeBuffer(request: object, bytes: Buffer): number
}

const serverType = 0
/** nghttp2 lets a server receive this many resets. Whether it ends the session at the next one depends on the real clock. */
const maxResets = 1_000

export function connectSessionsToSockets(prototype: object, link: SocketLink): void {
  const { consume } = prototype as NativeSession
  override(prototype, {
    consume(this: NativeSession, handle: SocketHandle) {
      // The program has supplied a stream of its own, and Node.js has wrapped it.
      if (handle instanceof JSStream) return consume.call(this, handle)
      const stream = streamOver(handle)
      const isServer = this[ownerKey].type === serverType
      const frames = new FrameSplitter(isServer)
      redirectReads(handle, frames, (bytes) => {
        if (isServer && frames.resets > maxResets)
          link.escape(`received more than ${maxResets} stream resets on one HTTP/2 connection`)
        stream.readBuffer(bytes)
      })
      // Otherwise the garbage collector would decide when a closed session stops reading.
      Object.assign(stream, { session: this })
      consume.call(this, stream)
    },
  })
}

function streamOver(handle: SocketHandle): JsStream {
  const stream = new JSStream()
  const socket = handle[ownerKey]
  return Object.assign(stream, {
    isClosing: () => socket.destroyed,
    onreadstart: () => (socket.destroyed ? 0 : handle.readStart()),
    onreadstop: () => (socket.destroyed ? 0 : handle.readStop()),
    // This gets the data that remains after the session has let go of the stream.
    onread() {},
    onwrite(request: object, buffers: Buffer[]) {
      const buffer = Buffer.concat(buffers)
      // The request may only finish after this call has returned.
      const oncomplete = (status: number) => nextTick(() => stream.finishWrite(request, status))
      // Native code does not keep the buffer alive, so the request must.
      const write = Object.assign(new streams.WriteWrap(), { handle, buffer, oncomplete })
      const status = handle.writeBuffer(write, buffer)
      const isWaiting = streams.streamBaseState[streams.kLastWriteWasAsync] === 1
      if (status === 0 && !isWaiting) oncomplete(0)
      return status
    },
  })
}

/** As with a real handle, the session gets the data, and the socket gets the end of the stream and the errors. */
function redirectReads(
  handle: SocketHandle,
  frames: FrameSplitter,
  receive: (bytes: Buffer) => void,
): void {
  const { streamBaseState: state, kReadBytesOrError, kArrayBufferOffset } = streams
  const { onread, [ownerKey]: socket } = handle
  const enqueue = newTickQueue()
  handle.onread = (buffer) => {
    const result = state[kReadBytesOrError]!
    if (result > 0) {
      const bytes = Buffer.from(buffer!, state[kArrayBufferOffset], result)
      for (const part of frames.split(bytes)) enqueue(() => receive(part))
      return
    }
    enqueue(() => {
      state[kReadBytesOrError] = result
      if (!socket.destroyed) onread.call(handle)
    })
  }
}

/**
 * Returns a function that runs actions in order, each after the ticks and promises of the one before. A real session
 * runs those between two frames, but it does not if JavaScript passes it the data. A handler of the event `stream`
 * would then find the stream destroyed by a later frame.
 */
function newTickQueue(): (action: () => void) => void {
  const actions: (() => void)[] = []
  const runNext = (): void => {
    try {
      actions[0]!()
    } finally {
      queueMicrotask(() => nextTick(advance))
    }
  }
  const advance = (): void => {
    actions.shift()
    if (actions.length > 0) runNext()
  }
  return (action) => {
    if (actions.push(action) === 1) runNext()
  }
}
