import { UsageError } from '@quorate/primitives/usage-error'

/** Why the watchdog stops a thread's code. */
export type StopCause =
  | { readonly kind: 'endless loop'; readonly limitSeconds: number; readonly isHandler: boolean }
  | { readonly kind: 'full heap' | 'interruption' }

/** The user's code that was running. */
export interface StopLocation {
  /** The file, as the user named it if it is known by a name. */
  readonly file: string
  /** Such as `propose (node.ts:14)`, innermost first. */
  readonly calls: readonly string[]
}

/** The error of work that the watchdog has stopped. */
export interface CodeStopped extends UsageError {
  readonly stop: StopCause
  /** Absent if the heap became full outside a user's code. */
  readonly location?: StopLocation
}

/** An error that comes from another thread has lost its class, but keeps its fields. */
export function isCodeStopped(error: unknown): error is CodeStopped {
  return error instanceof Error && 'stop' in error && error.name === 'UsageError'
}

export function codeStopped(cause: StopCause, location?: StopLocation): CodeStopped {
  const error = new UsageError(stopText(cause, location))
  return Object.assign(error, { stop: cause }, location && { location })
}

/** Restores the class of a stopped thread's error. Node.js itself may also have ended a thread with a full heap. */
export function errorOfThread(error: unknown): unknown {
  if (isCodeStopped(error)) return codeStopped(error.stop, error.location)
  const { code } = (error ?? {}) as NodeJS.ErrnoException
  return code === 'ERR_WORKER_OUT_OF_MEMORY' ? codeStopped({ kind: 'full heap' }) : error
}

export function stopText(cause: StopCause, location: StopLocation | undefined): string {
  const { file = 'your code', calls = [] } = location ?? {}
  const where = calls.join(', called from ')
  switch (cause.kind) {
    case 'endless loop': {
      const { limitSeconds, isHandler } = cause
      const what = isHandler ? `a method of ${file}` : `the code of ${file}`
      const limit = `${limitSeconds} second${limitSeconds === 1 ? '' : 's'}`
      const noWaiting = isHandler
        ? ' A method cannot wait for a message or a timer: it must return before the next event can happen.'
        : ''
      return `${what} did not return within ${limit}: it was stopped in ${where}. Look there for a loop that never ends.${noWaiting} If it is only slow, raise --call-limit, or the library's callLimit`
    }
    case 'full heap': {
      const advice = location
        ? `${file} was stopped in ${where}. Look there for data that grows without end`
        : 'look for data that grows without end, or ask for less work'
      return `out of memory: ${advice}. NODE_OPTIONS=--max-old-space-size=MEGABYTES allows more memory`
    }
    case 'interruption':
      return `interrupted while ${file} was running ${where}`
  }
}
