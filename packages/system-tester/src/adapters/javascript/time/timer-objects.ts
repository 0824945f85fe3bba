// The members whose names begin with `_` are not documented, but libraries read them.

import type { HarnessLink } from '../harness-link.ts'
import type { Immediates, PendingImmediate } from './immediates.ts'
import type { QueuedTimer, TimerQueue } from './timer-queue.ts'

const { AsyncResource } = process.getBuiltinModule('node:async_hooks')
const { nextTick } = process

export type Callback = (...args: unknown[]) => void

/** What the timers of one program share. */
interface Timers {
  readonly link: HarnessLink
  readonly queue: TimerQueue
  readonly immediates: Immediates
  readonly handles: Set<object>
  readonly byId: Map<string, Timeout>
  readonly originMicros: number
  lastId: number
}

/** A turn of the event loop counts as this many readings of the clock. */
export const pollsPerTurn = 20

/**
 * Binds a timer's callback to the current asynchronous context. The callback runs in a tick because
 * `runInAsyncScope` would leave the context before a handler of uncaught exceptions could read it.
 */
function inCurrentContext(type: string, run: () => void): () => void {
  const context = new AsyncResource(type)
  return () => context.runInAsyncScope(nextTick, undefined, run)
}

/** What `setTimeout` and `setInterval` return. */
export class Timeout {
  _idleTimeout: number
  /** As in Node.js, these links make `JSON.stringify` throw on a pending timer. */
  _idlePrev: Timeout | null = null
  _idleNext: Timeout | null = null
  _idleStart = 0
  _onTimeout: Callback | null
  _timerArgs: unknown[] | undefined
  _repeat: number | null
  _destroyed = true
  readonly #timers: Timers
  readonly #id: number
  #run!: () => void
  #queued: QueuedTimer | undefined
  #hasRef = true

  constructor(all: Timers, delayMs: number, repeats: boolean, callback: Callback, args: unknown[]) {
    this._idleTimeout = delayMs
    this._onTimeout = callback
    this._timerArgs = args.length > 0 ? args : undefined
    this._repeat = repeats ? delayMs : null
    this.#timers = all
    this.#id = ++all.lastId
    this.refresh()
  }

  refresh(): this {
    if (this._onTimeout === null) return this
    // A timer that has fired starts again in the context of the caller.
    if (this._destroyed) this.#run = inCurrentContext('Timeout', () => this.#expire())
    this.#start(this.#timers.link.monotonicMicros)
    return this
  }

  close(): this {
    if (!this._destroyed) this._idleTimeout = -1
    this._onTimeout = null
    this.#queued!.isCancelled = true
    this.#destroy()
    return this
  }

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }

  hasRef(): boolean {
    return this.#hasRef
  }

  [Symbol.toPrimitive](): number {
    if (!this._destroyed) this.#timers.byId.set(String(this.#id), this)
    return this.#id
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #start(startMicros: number): void {
    const { queue, handles, originMicros } = this.#timers
    if (this.#queued !== undefined) this.#queued.isCancelled = true
    this.#queued = queue.add(startMicros + Math.trunc(this._idleTimeout) * 1000, this.#run)
    this._idleStart = Math.floor((startMicros - originMicros) / 1000)
    this.#link(this)
    this._destroyed = false
    handles.add(this)
  }

  #expire(): void {
    const startMicros = this.#timers.link.monotonicMicros
    const expired = this.#queued
    this.#link(null)
    try {
      this._onTimeout?.(...(this._timerArgs ?? []))
    } finally {
      if (this._repeat !== null && this._onTimeout !== null) {
        this._idleTimeout = this._repeat
        this.#start(startMicros)
      } else if (this.#queued === expired) this.#destroy()
    }
  }

  #link(neighbour: Timeout | null): void {
    this._idlePrev = neighbour
    this._idleNext = neighbour
  }

  #destroy(): void {
    const { handles, byId } = this.#timers
    this.#link(null)
    this._destroyed = true
    handles.delete(this)
    if (byId.size > 0) byId.delete(String(this.#id))
  }
}

/** What `setImmediate` returns. */
export class Immediate {
  _onImmediate: Callback | null
  _argv: unknown[] | undefined
  _destroyed = false
  readonly #timers: Timers
  readonly #queued: PendingImmediate
  #hasRef = true

  constructor(all: Timers, callback: Callback, args: unknown[], mayWait = true) {
    this._onImmediate = callback
    this._argv = args.length > 0 ? args : undefined
    this.#timers = all
    const run = inCurrentContext('Immediate', () => {
      all.link.poll(pollsPerTurn)
      this[Symbol.dispose]()
      callback.apply(this, args)
    })
    this.#queued = all.immediates.add(run, mayWait)
    all.handles.add(this)
  }

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }

  hasRef(): boolean {
    return this.#hasRef && !this._destroyed
  }

  [Symbol.dispose](): void {
    this._onImmediate = null
    this._destroyed = true
    this.#queued.isCancelled = true
    this.#timers.handles.delete(this)
  }
}
