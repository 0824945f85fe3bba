import type { Socket } from 'node:net'
import { override } from './bindings.ts'

interface InternalSocket extends Socket {
  /** The plain socket under a TLS socket. */
  readonly _parent: InternalSocket | null
  /** Called at each read and write. */
  _unrefTimer(): void
  _onTimeout(): void
  [timerKey]?: NodeJS.Timeout | undefined
}

const timerKey: unique symbol = Symbol('idle timer')
const maxDelayMs = 2 ** 31 - 1

/** `socket.setTimeout` uses an internal timer that runs in real time. This gives it a virtual one. */
export function replaceIdleTimeouts(): void {
  const prototype = process.getBuiltinModule('node:net').Socket.prototype as InternalSocket
  const { setTimeout: realSetTimeout, _destroy: realDestroy } = prototype
  const methods: ThisType<InternalSocket> & Partial<InternalSocket> = {
    setTimeout(timeoutMs, callback) {
      // Node.js's own method starts no timer in these cases, and has the errors for bad arguments.
      const isValid = Number.isFinite(timeoutMs) && timeoutMs >= 0
      if (this.destroyed || !isValid) return realSetTimeout.call(this, timeoutMs, callback)
      stopTimer(this)
      if (timeoutMs === 0) return realSetTimeout.call(this, 0, callback)
      Object.assign(this, { timeout: timeoutMs })
      this[timerKey] = setTimeout(() => this._onTimeout(), Math.min(timeoutMs, maxDelayMs)).unref()
      return callback === undefined ? this : this.once('timeout', callback)
    },
    _unrefTimer() {
      for (const socket of withParents(this)) socket[timerKey]?.refresh()
    },
    _destroy(error, done) {
      for (const socket of withParents(this)) stopTimer(socket)
      realDestroy.call(this, error, done)
    },
  }
  override(prototype, methods)
}

function stopTimer(socket: InternalSocket): void {
  clearTimeout(socket[timerKey])
  socket[timerKey] = undefined
}

function withParents(socket: InternalSocket): InternalSocket[] {
  return socket._parent ? [socket, ...withParents(socket._parent)] : [socket]
}
