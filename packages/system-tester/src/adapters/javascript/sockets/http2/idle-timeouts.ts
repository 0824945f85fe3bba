import { override } from '../bindings.ts'

/** A session or a stream. */
interface Timed {
  readonly destroyed: boolean
  /** For a stream. */
  readonly session?: Timed
  timeout: number
  setTimeout(timeoutMs: number, callback?: () => void): Timed
  once(event: 'timeout', callback: () => void): Timed
  _onTimeout(): void
  [timerKey: symbol]: NodeJS.Timeout | null
}

const maxDelayMs = 2 ** 31 - 1

/**
 * `setTimeout` of a session or a stream uses an internal timer that runs in real time. This puts a virtual timer in
 * its place, which Node.js then refreshes at each read and write.
 * @param timerKey the key under which Node.js keeps the timer
 */
export function replaceIdleTimeout(prototype: object, timerKey: symbol): void {
  const { setTimeout: realSetTimeout } = prototype as Timed
  override(prototype, {
    setTimeout(this: Timed, timeoutMs: number, callback?: () => void) {
      // Node.js's own method starts no timer in these cases, and has the errors for bad arguments.
      const isValid = Number.isFinite(timeoutMs) && timeoutMs >= 0
      if (this.destroyed || !isValid) return realSetTimeout.call(this, timeoutMs, callback)
      clearTimeout(this[timerKey] ?? undefined)
      this[timerKey] = null
      if (timeoutMs === 0) return realSetTimeout.call(this, 0, callback)
      this.timeout = timeoutMs
      this[timerKey] = setTimeout(() => this._onTimeout(), Math.min(timeoutMs, maxDelayMs)).unref()
      this.session?.[timerKey]?.refresh()
      return callback === undefined ? this : this.once('timeout', callback)
    },
  })
}
