import { nativeModule } from '../module-loading.ts'
import { type ErrorCode, failRead, JSStream, type JsStream, statusOf } from './bindings.ts'
import { isTcpHandle, type SocketOf, type TcpHandle } from './tcp-handle.ts'
import type { TcpSocket } from './tcp-socket.ts'

type TlsHandle = Pick<TcpHandle, 'onread' | 'asyncReset'>

const { AsyncResource } = process.getBuiltinModule('node:async_hooks')

/** OpenSSL would use a `TCP` handle natively, without its replaced methods. This gives it a `JSStream` instead. */
export function routeTlsThroughSockets(socketOf: SocketOf): void {
  const tls = nativeModule<{ wrap(handle: object, ...rest: unknown[]): TlsHandle }>('tls_wrap')
  const { wrap } = tls
  tls.wrap = (handle, ...rest) => {
    if (!isTcpHandle(handle)) return wrap(handle, ...rest)
    const socket = socketOf(handle)
    const stream = streamOver(socket)
    const tlsHandle = wrap(stream, ...rest)
    let context = new AsyncResource('TLSWRAP')
    const { asyncReset } = tlsHandle
    tlsHandle.asyncReset = (resource) => {
      asyncReset.call(tlsHandle, resource)
      context = new AsyncResource('TLSWRAP')
    }
    socket.reader = {
      data: (bytes) => stream.readBuffer(bytes),
      end: () => stream.emitEOF(),
      // A `JSStream` has no way to pass on an error.
      fail: (code) => context.runInAsyncScope(failRead, undefined, tlsHandle, code),
    }
    return tlsHandle
  }
}

function streamOver(socket: TcpSocket): JsStream {
  const stream = new JSStream()
  return Object.assign(stream, {
    isClosing: () => false,
    onreadstart() {
      socket.startReading()
      return 0
    },
    onreadstop() {
      socket.stopReading()
      return 0
    },
    onshutdown(request: object) {
      socket.shutdown((error) => stream.finishShutdown(request, statusOf(error)))
      return 0
    },
    onwrite(request: object, buffers: Buffer[]) {
      const done = (error?: ErrorCode) => stream.finishWrite(request, statusOf(error))
      const result = socket.write(Buffer.concat(buffers), done)
      if (result === 'sent') setImmediate(done)
      return result === 'sent' || result === 'waiting' ? 0 : statusOf(result)
    },
  })
}
