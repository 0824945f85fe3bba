import type { TimerOptions } from 'node:timers'

const timerPromises = process.getBuiltinModule('node:timers/promises')
const real = { ...timerPromises }

type Timer = Disposable & { unref(): unknown }

/** Builds `node:timers/promises` on the global timer functions, which must be the virtual ones. */
export function replaceTimerPromises(): typeof timerPromises {
  // A program may replace the globals later, for example with fake timers.
  const { setTimeout, setInterval, setImmediate } = globalThis
  const promises = {
    setTimeout(delayMs?: number, value?: unknown, options: TimerOptions = {}) {
      if (!areValid(options, delayMs)) return real.setTimeout(delayMs, value, options)
      return once((expire) => setTimeout(expire, delayMs), value, options)
    },
    setImmediate(value?: unknown, options: TimerOptions = {}) {
      if (!areValid(options)) return real.setImmediate(value, options)
      return once(setImmediate, value, options)
    },
    setInterval(delayMs?: number, value?: unknown, options: TimerOptions = {}) {
      if (!areValid(options, delayMs)) return real.setInterval(delayMs, value, options)
      return repeatedly((expire) => setInterval(expire, delayMs), value, options)
    },
  }
  Object.assign(timerPromises.scheduler, {
    wait: (delayMs: number, options?: TimerOptions) =>
      promises.setTimeout(delayMs, undefined, options),
    yield: () => promises.setImmediate(),
  })
  return Object.assign(timerPromises, promises)
}

/** The real functions reject all other arguments before they start a timer. */
function areValid(options: TimerOptions, delayMs: unknown = 1): boolean {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) return false
  const { signal, ref = true } = options
  const isSignal =
    signal === undefined || (typeof signal === 'object' && 'aborted' in Object(signal))
  return isSignal && typeof ref === 'boolean' && typeof delayMs === 'number'
}

function once(
  start: (expire: () => void) => Timer,
  value: unknown,
  { signal, ref = true }: TimerOptions,
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(abortError(signal))
    const abort = (): void => {
      timer[Symbol.dispose]()
      reject(abortError(signal!))
    }
    const timer = start(() => {
      signal?.removeEventListener('abort', abort)
      resolve(value)
    })
    if (!ref) timer.unref()
    signal?.addEventListener('abort', abort, { once: true })
  })
}

async function* repeatedly(
  start: (expire: () => void) => Timer,
  value: unknown,
  { signal, ref = true }: TimerOptions,
): AsyncGenerator<unknown> {
  if (signal?.aborted) throw abortError(signal)
  let unreadTicks = 0
  let wake = (): void => {}
  const timer = start(() => {
    unreadTicks += 1
    wake()
  })
  const abort = (): void => {
    timer[Symbol.dispose]()
    wake()
  }
  if (!ref) timer.unref()
  signal?.addEventListener('abort', abort)
  try {
    while (!signal?.aborted) {
      if (unreadTicks === 0) await new Promise<void>((resolve) => (wake = resolve))
      for (; unreadTicks > 0; unreadTicks--) yield value
    }
    throw abortError(signal)
  } finally {
    timer[Symbol.dispose]()
    signal?.removeEventListener('abort', abort)
  }
}

function abortError(signal: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: signal.reason })
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' })
}
