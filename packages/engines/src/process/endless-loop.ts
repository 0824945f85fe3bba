import { once } from 'node:events'
import { realpathSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { eventCounter } from '@quorate/core/simulator/event-counter'
import { threadArguments } from './thread-arguments.ts'
import { workerFile } from './thread-pool.ts'
import type { WatchdogOptions } from './watchdog-worker.ts'

const intervalMs = 50
/** A correct method returns within microseconds. */
const limitSeconds = 3
/** The watchdog evaluates expressions in the global scope, so the counter of events needs a global name. */
const counterKey = 'quorate.eventCounter'

/** A method of a user's node that does not return. */
export interface EndlessLoop {
  /** What has happened: `did not return within 3 seconds`. */
  readonly symptom: string
  /** Where it was stopped, and what to do. */
  readonly advice: string
}

/**
 * Does some work in the main thread, unless a method in the user's file does not return. The work is then terminated
 * without running its `finally` blocks, so the process should end soon afterwards.
 */
export async function unlessEndlessLoop<T>(
  file: string,
  work: () => Promise<T>,
  onLoop: (loop: EndlessLoop) => T,
): Promise<T> {
  if (!process.features.inspector) return work()
  Reflect.set(globalThis, Symbol.for(counterKey), eventCounter)
  const heartbeats = new Int32Array(new SharedArrayBuffer(4))
  const workerData: WatchdogOptions = {
    heartbeats,
    counterKey,
    nodeFile: realpathSync(file),
    intervalMs,
    maxSamples: (limitSeconds * 1000) / intervalMs,
  }
  const script = workerFile('watchdog-worker', import.meta.url)
  const watchdog = new Worker(script, { workerData, execArgv: threadArguments() })
  const timer = setInterval(() => Atomics.add(heartbeats, 0, 1), 2 * intervalMs)
  const stuck = once(watchdog, 'message').then(([calls]) =>
    onLoop({
      symptom: `did not return within ${limitSeconds} seconds`,
      advice: `it was stopped in ${calls.join(', called from ')}. Look there for a loop that never ends. A method cannot wait for a message or a timer: it must return before the next event can happen`,
    }),
  )
  try {
    // The work starts on a stack of its own, so that terminating it does not terminate this function too.
    return await Promise.race([stuck, setImmediate().then(work)])
  } finally {
    clearInterval(timer)
    await watchdog.terminate()
  }
}
