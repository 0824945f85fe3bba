import type { DelaySource } from '../delay-source.ts'
import type { HarnessLink } from '../harness-link.ts'
import { Immediates } from './immediates.ts'
import { type Callback, Immediate, Timeout } from './timer-objects.ts'
import { replaceTimerPromises } from './timer-promises.ts'
import { TimerQueue } from './timer-queue.ts'

const timers = process.getBuiltinModule('node:timers')
const { promisify } = process.getBuiltinModule('node:util')
const real = { setTimeout, clearTimeout, setImmediate }

const maxDelayMs = 2 ** 31 - 1

/** The timers of one program, and the handles that keep it from exiting. */
export class Timers {
  readonly queue = new TimerQueue()
  readonly immediates: Immediates
  /** The pending timers and the open message ports. */
  readonly handles = new Set<{ hasRef(): boolean }>()
  /** The pending timers that the program has converted to numbers. */
  readonly byId = new Map<string, Timeout>()
  readonly link: HarnessLink
  readonly originMicros: number
  lastId = 0

  constructor(link: HarnessLink, delays: DelaySource) {
    this.immediates = new Immediates(this.queue, link, delays)
    this.link = link
    this.originMicros = link.monotonicMicros
  }

  get keepProgramAlive(): boolean {
    for (const handle of this.handles) if (handle.hasRef()) return true
    return false
  }

  /** Calls back after the immediates that the program sets in this turn of the event loop. */
  atEndOfTurn(callback: () => void): void {
    const soon = (run: () => void) => void new Immediate(this, run, [], false)
    soon(() => soon(callback))
  }
}

/** Replaces the global timer functions, `node:timers`, `node:timers/promises` and `AbortSignal.timeout`. */
export function replaceTimers(all: Timers): void {
  const clear = (timeout: unknown): void => {
    if (timeout instanceof Timeout) timeout.close()
    else if (typeof timeout === 'number' || typeof timeout === 'string')
      all.byId.get(String(timeout))?.close()
    else real.clearTimeout(timeout as NodeJS.Timeout)
  }
  const functions = {
    setTimeout: (callback: Callback, delayMs?: unknown, ...args: unknown[]) =>
      new Timeout(all, checkedDelayMs(callback, delayMs), false, callback, args),
    setInterval: (callback: Callback, delayMs?: unknown, ...args: unknown[]) =>
      new Timeout(all, checkedDelayMs(callback, delayMs), true, callback, args),
    setImmediate(callback: Callback, ...args: unknown[]) {
      if (typeof callback !== 'function') return real.setImmediate(callback)
      return new Immediate(all, callback, args)
    },
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate(immediate: unknown): void {
      if (immediate instanceof Immediate) immediate[Symbol.dispose]()
    },
  }
  Object.assign(globalThis, functions)
  Object.assign(timers, functions)
  const promises = replaceTimerPromises()
  Object.assign(functions.setTimeout, { [promisify.custom]: promises.setTimeout })
  Object.assign(functions.setImmediate, { [promisify.custom]: promises.setImmediate })

  const { timeout: realTimeout } = AbortSignal
  AbortSignal.timeout = (delayMs) => {
    const isUint32 = typeof delayMs === 'number' && delayMs >>> 0 === delayMs
    if (!isUint32) return realTimeout(delayMs)
    const controller = new AbortController()
    const reason = () =>
      new DOMException('The operation was aborted due to timeout', 'TimeoutError')
    functions.setTimeout(() => controller.abort(reason()), delayMs).unref()
    return controller.signal
  }
}

/** Any argument but a function and a delay in range goes to a real timer, for its errors, warnings and conversions. */
function checkedDelayMs(callback: Callback, delay: unknown = 1): number {
  const isInRange = typeof delay === 'number' && delay >= 0 && delay <= maxDelayMs
  if (isInRange && typeof callback === 'function') return Math.max(delay, 1)
  const timeout = real.setTimeout(callback, delay as number)
  const delayMs: number = Reflect.get(timeout, '_idleTimeout')
  real.clearTimeout(timeout)
  return delayMs
}
