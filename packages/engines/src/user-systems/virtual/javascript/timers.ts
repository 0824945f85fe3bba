import type { HarnessLink } from './harness-link.ts'
import { type QueuedTimer, TimerQueue } from './timer-queue.ts'

const timers = process.getBuiltinModule('node:timers')
const timerPromises = process.getBuiltinModule('node:timers/promises')
const { promisify } = process.getBuiltinModule('node:util')

type Callback = (...args: unknown[]) => void
type Options = { readonly signal?: AbortSignal; readonly ref?: boolean }

const maxDelayMs = 2 ** 31 - 1
/** A turn of the event loop counts as this many readings of the clock. */
const pollsPerImmediate = 20

/** The timers of one program, and those among them that keep it from exiting. */
export class Timers {
  readonly queue = new TimerQueue()
  readonly byId = new Map<number, Timeout>()
  readonly link: HarnessLink
  lastId = 0

  constructor(link: HarnessLink) {
    this.link = link
  }

  get keepProgramAlive(): boolean {
    for (const timeout of this.byId.values()) if (timeout.hasRef()) return true
    return false
  }
}

/** What `setTimeout`, `setInterval` and, with a delay of 0, `setImmediate` return. */
class Timeout {
  readonly #timers: Timers
  readonly #id: number
  readonly #delayMicros: number
  readonly #repeats: boolean
  readonly #callback: () => void
  #queued: QueuedTimer | undefined
  #hasRef = true
  #isClosed = false

  constructor(all: Timers, delayMs: number, repeats: boolean, callback: Callback, args: unknown[]) {
    if (typeof callback !== 'function') {
      throw new TypeError('The "callback" argument must be of type function')
    }
    this.#timers = all
    this.#id = ++all.lastId
    this.#delayMicros = delayMs * 1000
    this.#repeats = repeats
    this.#callback = () => callback.apply(this, args)
    this.refresh()
  }

  refresh(): this {
    if (this.#isClosed) return this
    const { queue, byId, link } = this.#timers
    if (this.#queued !== undefined) this.#queued.isCancelled = true
    this.#queued = queue.add(link.monotonicMicros + this.#delayMicros, () => this.#expire())
    byId.set(this.#id, this)
    return this
  }

  close(): this {
    this.#isClosed = true
    this.#queued!.isCancelled = true
    this.#timers.byId.delete(this.#id)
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
    return this.#id
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #expire(): void {
    if (this.#delayMicros === 0) this.#timers.link.poll(pollsPerImmediate)
    if (this.#repeats) this.refresh()
    else this.#timers.byId.delete(this.#id)
    this.#callback()
  }
}

/** Replaces the global timer functions, `node:timers` and `node:timers/promises`. */
export function replaceTimers(current: () => Timers): void {
  const clear = (timeout: unknown): void => {
    if (timeout instanceof Timeout) timeout.close()
    else current().byId.get(Number(timeout))?.close()
  }
  const functions = {
    setTimeout: (callback: Callback, delayMs?: unknown, ...args: unknown[]) =>
      new Timeout(current(), wholeMs(delayMs), false, callback, args),
    setInterval: (callback: Callback, delayMs?: unknown, ...args: unknown[]) =>
      new Timeout(current(), wholeMs(delayMs), true, callback, args),
    setImmediate: (callback: Callback, ...args: unknown[]) =>
      new Timeout(current(), 0, false, callback, args),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  }
  const promises = promiseFunctions(current)
  Object.assign(functions.setTimeout, { [promisify.custom]: promises.setTimeout })
  Object.assign(functions.setImmediate, { [promisify.custom]: promises.setImmediate })
  Object.assign(globalThis, functions)
  Object.assign(timers, functions)
  Object.assign(timerPromises, promises)
  Object.assign(timerPromises.scheduler, {
    wait: (delayMs: number, options?: Options) => promises.setTimeout(delayMs, undefined, options),
    yield: () => promises.setImmediate(),
  })
  AbortSignal.timeout = (delayMs) => {
    const controller = new AbortController()
    const reason = () =>
      new DOMException('The operation was aborted due to timeout', 'TimeoutError')
    functions.setTimeout(() => controller.abort(reason()), delayMs).unref()
    return controller.signal
  }
}

function promiseFunctions(current: () => Timers) {
  const after = (delayMs: number, value: unknown, { signal, ref = true }: Options = {}) =>
    new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(abortError(signal))
      const abort = (): void => {
        timeout.close()
        reject(abortError(signal!))
      }
      const expire = (): void => {
        signal?.removeEventListener('abort', abort)
        resolve(value)
      }
      const timeout = new Timeout(current(), delayMs, false, expire, [])
      if (!ref) timeout.unref()
      signal?.addEventListener('abort', abort, { once: true })
    })
  return {
    setTimeout: (delayMs?: unknown, value?: unknown, options?: Options) =>
      after(wholeMs(delayMs), value, options),
    setImmediate: (value?: unknown, options?: Options) => after(0, value, options),
    async *setInterval(delayMs?: unknown, value?: unknown, options?: Options) {
      const periodMicros = wholeMs(delayMs) * 1000
      const { link } = current()
      for (let dueMicros = link.monotonicMicros + periodMicros; ; dueMicros += periodMicros) {
        const leftMs = Math.ceil((dueMicros - link.monotonicMicros) / 1000)
        yield await after(Math.max(leftMs, 0), value, options)
      }
    },
  }
}

/** Node.js takes any delay that is out of range, or no number, as 1 ms. */
function wholeMs(delay: unknown): number {
  const delayMs = Number(delay)
  return delayMs >= 1 && delayMs <= maxDelayMs ? Math.trunc(delayMs) : 1
}

function abortError(signal: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: signal.reason })
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}
