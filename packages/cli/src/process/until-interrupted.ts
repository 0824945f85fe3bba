import { setTimeout as sleep } from 'node:timers/promises'
import { ProgressLine } from '../output/progress-line.ts'

/**
 * Signals that ask a command to end and to report what is known so far. A second signal ends the
 * process.
 */
const interruptions = ['SIGINT', 'SIGTERM'] as const

/** The result of work that Ctrl-C can end early. */
export interface Ended {
  readonly wallSeconds: number
  readonly interrupted: boolean
}

/** Runs `act` and measures its time. Ctrl-C asks it to stop early. */
export async function untilInterrupted<T>(
  act: (signal: AbortSignal) => Promise<T>,
): Promise<Ended & { readonly result: T }> {
  const started = performance.now()
  const controller = new AbortController()
  const interrupt = () => controller.abort()
  for (const signal of interruptions) process.once(signal, interrupt)
  try {
    const result = await act(controller.signal)
    const wallSeconds = (performance.now() - started) / 1000
    return { wallSeconds, interrupted: controller.signal.aborted, result }
  } finally {
    for (const signal of interruptions) process.removeListener(signal, interrupt)
  }
}

/**
 * Calls `slice` until it returns true, with a progress line on stderr. Ctrl-C ends it early.
 * @param live the text of the line, given the seconds since the beginning
 */
export async function inSlices(
  slice: () => boolean,
  live: (seconds: number) => string,
): Promise<Ended> {
  const progress = new ProgressLine()
  const started = performance.now()
  const { result: _, ...ended } = await untilInterrupted(async (signal) => {
    while (!signal.aborted && !slice()) {
      progress.show(() => live((performance.now() - started) / 1000))
      // Lets signals be handled.
      await new Promise(setImmediate)
    }
  })
  progress.clear()
  return ended
}

/** Waits for this long, or until the signal comes. */
export async function sleepUnlessAborted(delayMs: number, signal: AbortSignal): Promise<void> {
  await sleep(delayMs, undefined, { signal }).catch(() => {})
}
