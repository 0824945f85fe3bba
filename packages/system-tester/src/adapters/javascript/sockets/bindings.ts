// The native layer of Node.js's network modules. Every socket, name lookup and datagram ends here, so the modules
// above it run unchanged and cannot get around the adapter. It is not a public API: the conformance test compares
// the result with real sockets.

import { nativeModule } from '../module-loading.ts'

/** Adds or replaces methods and getters. Unlike `Object.assign`, it also works where a prototype's are read-only. */
export function override(owner: object, members: object): void {
  Object.defineProperties(owner, Object.getOwnPropertyDescriptors(members))
}

export type ErrorCode =
  | 'EADDRINUSE'
  | 'EADDRNOTAVAIL'
  | 'EAI_NONAME'
  | 'ECANCELED'
  | 'ECONNREFUSED'
  | 'ECONNRESET'
  | 'ENETUNREACH'
  | 'ENOTCONN'
  | 'EOF'
  | 'EPIPE'
  | 'ETIMEDOUT'

const uv = nativeModule<Record<`UV_${ErrorCode}`, number>>('uv')

/** libuv's negative number for an error, or 0 for success. */
export function statusOf(code: ErrorCode | undefined): number {
  return code === undefined ? 0 : uv[`UV_${code}`]
}

/** A native stream passes results to JavaScript in `streamBaseState`, at these indexes. */
export const streams = nativeModule<{
  readonly streamBaseState: Int32Array
  readonly kReadBytesOrError: number
  readonly kArrayBufferOffset: number
  readonly kBytesWritten: number
  readonly kLastWriteWasAsync: number
  /** Only in recent versions. */
  readonly kLastWriteErr?: number
  readonly WriteWrap: new () => object
}>('stream_wrap')

/** A native stream that calls JavaScript for its input and output. */
export interface JsStream {
  readBuffer(bytes: Buffer): void
  emitEOF(): void
  finishWrite(request: object, status: number): void
  finishShutdown(request: object, status: number): void
}

export const { JSStream } = nativeModule<{ JSStream: new () => JsStream }>('js_stream')

/** The key under which a native handle has the JavaScript object that it serves. */
export const ownerKey: unique symbol = findOwnerKey() as never

function findOwnerKey(): symbol | undefined {
  const { TCP } = nativeModule<{ TCP: new (type: number) => { close(): void } }>('tcp_wrap')
  const handle = new TCP(0)
  handle.close()
  return Object.getOwnPropertySymbols(handle).find((key) => key.description === 'owner_symbol')
}

export interface ReadableHandle {
  /** Returns the buffer for the next read, if the program supplies its own. */
  onread(buffer?: ArrayBufferLike): Uint8Array | undefined
}

/** Tells `node:net` that a read has failed, or has reached the end of the stream. */
export function failRead(handle: ReadableHandle, code: ErrorCode): void {
  streams.streamBaseState[streams.kReadBytesOrError] = statusOf(code)
  handle.onread()
}
