// `node:net` drives a native `TCP` handle, which opens a descriptor only when it binds or connects. This module
// gives the handle's methods to a `TcpSocket`, so it never does. Node.js's own code still orders the events.

import type { AsyncResource as Context } from 'node:async_hooks'
import type { Server } from 'node:net'
import { nativeModule } from '../module-loading.ts'
import { type Endpoint, isIpv6 } from './addresses.ts'
import { failRead, override, type ReadableHandle, statusOf, streams } from './bindings.ts'
import type { HostSockets } from './host-sockets.ts'
import type { Completion } from './send-buffer.ts'
import { type Reader, TcpSocket } from './tcp-socket.ts'

const { AsyncResource } = process.getBuiltinModule('node:async_hooks')

export interface TcpHandle extends ReadableHandle {
  /** For a listener. */
  readonly owner: Server
  onconnection(status: number, client: TcpHandle): void
  close(): void
  /** `node:http` calls this when it gives an idle connection to another request. */
  asyncReset(resource: object): void
  [socketKey]?: TcpSocket
  /** The asynchronous context of the handle's events. */
  [contextKey]: Context
  [userBufferKey]?: Uint8Array | undefined
}

interface NativeRequest {
  oncomplete?: ((status: number, ...results: unknown[]) => void) | undefined
}

export type SocketOf = (handle: TcpHandle) => TcpSocket

const socketKey: unique symbol = Symbol('virtual socket')
const contextKey: unique symbol = Symbol('context')
const userBufferKey: unique symbol = Symbol('user buffer')
/** Linux's `tcp_keepalive_time`. */
const defaultKeepAliveSeconds = 7200

const { TCP, constants } = nativeModule<{
  TCP: { new (type: number): TcpHandle; prototype: TcpHandle }
  constants: { SOCKET: number }
}>('tcp_wrap')

export function isTcpHandle(handle: object): handle is TcpHandle {
  return handle instanceof TCP
}

/**
 * @param beforeAccept is called before a server gets a connection
 * @returns a function that finds the socket of a handle
 */
export function replaceTcpHandles(
  sockets: HostSockets,
  beforeAccept: (server: Server) => void,
): SocketOf {
  const socketOf: SocketOf = (handle) => handle[socketKey] ?? attach(handle, new TcpSocket(sockets))
  override(TCP.prototype, openingMethods(socketOf, beforeAccept))
  override(TCP.prototype, closingMethods(socketOf))
  override(TCP.prototype, optionMethods(socketOf))
  override(TCP.prototype, readingMethods(socketOf))
  override(TCP.prototype, writingMethods(socketOf))
  const { asyncReset } = TCP.prototype
  override(TCP.prototype, {
    asyncReset(this: TcpHandle, resource: object) {
      asyncReset.call(this, resource)
      this[contextKey] = new AsyncResource('TCPWRAP')
    },
  })
  return socketOf
}

type Methods = ThisType<TcpHandle> & object

function openingMethods(socketOf: SocketOf, beforeAccept: (server: Server) => void): Methods {
  // An accepted connection does not inherit the context of its server.
  const emptyContext = new AsyncResource('TCPSERVERWRAP')
  function bind(this: TcpHandle, address: string, port: number): number {
    return statusOf(socketOf(this).bind(address, port))
  }
  function connect(this: TcpHandle, request: NativeRequest, address: string, port: number): number {
    const done = completion('TCPCONNECTWRAP', (error) =>
      request.oncomplete?.(statusOf(error), this, request, !error, !error),
    )
    return statusOf(socketOf(this).connect({ address, port }, done))
  }
  function listen(this: TcpHandle): number {
    const error = socketOf(this).listen((socket) => {
      const client = new TCP(constants.SOCKET)
      emptyContext.runInAsyncScope(attach, undefined, client, socket)
      beforeAccept(this.owner)
      this[contextKey].runInAsyncScope(this.onconnection, this, 0, client)
    })
    return statusOf(error)
  }
  return { bind, bind6: bind, connect, connect6: connect, listen }
}

function closingMethods(socketOf: SocketOf): Methods {
  const freeNativeHandle = TCP.prototype.close
  const close = (handle: TcpHandle, how: 'close' | 'reset', done?: () => void): number => {
    socketOf(handle).close(how, () => {
      freeNativeHandle.call(handle)
      if (done) handle[contextKey].runInAsyncScope(done, handle)
    })
    return 0
  }
  return {
    shutdown(request: NativeRequest) {
      const done = completion('SHUTDOWNWRAP', (error) => request.oncomplete?.(statusOf(error)))
      socketOf(this).shutdown(done)
      return 0
    },
    close(done?: () => void) {
      close(this, 'close', done)
    },
    reset(done?: () => void) {
      return close(this, 'reset', done)
    },
  }
}

function optionMethods(socketOf: SocketOf): Methods {
  const describe = (endpoint: Endpoint | undefined, result: object): number => {
    if (endpoint === undefined) return statusOf('ENOTCONN')
    const { address, port } = endpoint
    Object.assign(result, { address, family: isIpv6(address) ? 'IPv6' : 'IPv4', port })
    return 0
  }
  return {
    getsockname(result: object) {
      return describe(socketOf(this).local, result)
    },
    getpeername(result: object) {
      return describe(socketOf(this).peer, result)
    },
    setKeepAlive(isOn: boolean, idleSeconds: number) {
      socketOf(this).setKeepAlive(isOn ? (idleSeconds || defaultKeepAliveSeconds) * 1e6 : 0)
      return 0
    },
    setNoDelay: () => 0,
    setTypeOfService: () => 0,
    getTypeOfService: () => 0,
    ref() {
      socketOf(this).hasRef = true
    },
    unref() {
      socketOf(this).hasRef = false
    },
    hasRef() {
      return socketOf(this).hasRef
    },
  }
}

function readingMethods(socketOf: SocketOf): Methods {
  return {
    // Otherwise the parser of `node:http` would read from the native handle directly.
    _consumed: true,
    readStart() {
      socketOf(this).startReading()
      return 0
    },
    readStop() {
      socketOf(this).stopReading()
      return 0
    },
    useUserBuffer(buffer: Uint8Array) {
      this[userBufferKey] = buffer
    },
    hasPendingRead() {
      return socketOf(this).isReadable
    },
    get bytesRead() {
      return socketOf(this).bytesRead
    },
  }
}

function writingMethods(socketOf: SocketOf): Methods {
  const writeText = (encoding: BufferEncoding) =>
    function (this: TcpHandle, request: NativeRequest | null, text: string) {
      return write(socketOf(this), request, Buffer.from(text, encoding))
    }
  return {
    writeAsciiString: writeText('ascii'),
    writeLatin1String: writeText('latin1'),
    writeUcs2String: writeText('ucs2'),
    writeUtf8String: writeText('utf8'),
    writeBuffer(request: NativeRequest | null, bytes: Uint8Array) {
      const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
      return write(socketOf(this), request, view)
    },
    writev(request: NativeRequest | null, chunks: unknown[], areAllBuffers: boolean) {
      const buffers = areAllBuffers ? (chunks as Uint8Array[]) : encodeChunks(chunks)
      return write(socketOf(this), request, Buffer.concat(buffers))
    },
    get bytesWritten() {
      return socketOf(this).bytesWritten
    },
    get writeQueueSize() {
      return socketOf(this).waitingBytes
    },
  }
}

/** In the list, each chunk is followed by its encoding. */
function encodeChunks(list: readonly unknown[]): Uint8Array[] {
  const buffers: Uint8Array[] = []
  for (let index = 0; index < list.length; index += 2) {
    const chunk = list[index] as string | Uint8Array
    const encoding = list[index + 1] as BufferEncoding
    buffers.push(typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk)
  }
  return buffers
}

/** Recent versions of Node.js pass no request, and expect one as the result if the write has to wait. */
function write(socket: TcpSocket, given: NativeRequest | null, bytes: Buffer): number | object {
  const request: NativeRequest & { writeStatus?: null } = given ?? { writeStatus: null }
  const done = completion('WRITEWRAP', (error) => request.oncomplete?.(statusOf(error)))
  const result = socket.write(bytes, done)
  const { streamBaseState: state, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = streams
  state[kBytesWritten] = bytes.length
  state[kLastWriteWasAsync] = Number(result === 'waiting')
  if (kLastWriteErr !== undefined) state[kLastWriteErr] = 0
  if (result === 'waiting') return given === null ? request : 0
  return result === 'sent' ? 0 : statusOf(result)
}

/** A request completes in the asynchronous context in which it was made. */
function completion(type: string, done: Completion): Completion {
  const context = new AsyncResource(type)
  return (error) => context.runInAsyncScope(done, undefined, error)
}

function attach(handle: TcpHandle, socket: TcpSocket): TcpSocket {
  handle[socketKey] = socket
  handle[contextKey] = new AsyncResource('TCPWRAP')
  socket.reader = readerFor(handle)
  return socket
}

function readerFor(handle: TcpHandle): Reader {
  const { streamBaseState: state, kReadBytesOrError, kArrayBufferOffset } = streams
  const onread = (buffer?: ArrayBufferLike) =>
    handle[contextKey].runInAsyncScope(handle.onread, handle, buffer)
  return {
    get maxBytes() {
      return handle[userBufferKey]?.length
    },
    data(bytes) {
      state[kReadBytesOrError] = bytes.length
      state[kArrayBufferOffset] = 0
      const userBuffer = handle[userBufferKey]
      if (userBuffer === undefined) {
        // A real read has an `ArrayBuffer` of its own, and some programs rely on that.
        onread(new Uint8Array(bytes).buffer)
        return
      }
      userBuffer.set(bytes)
      handle[userBufferKey] = onread() ?? userBuffer
    },
    end: () => failRead({ onread }, 'EOF'),
    fail: (code) => failRead({ onread }, code),
  }
}
