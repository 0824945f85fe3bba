// Watches the main thread for an endless loop in a user's node. Such a loop blocks the main thread's timers
// and signal handlers, but the inspector can still interrupt it. This session opens no port.

import { Session } from 'node:inspector/promises'
import { basename } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { parentPort, workerData } from 'node:worker_threads'

export interface WatchdogOptions {
  /** A counter that the main thread increments as long as its event loop runs. */
  readonly heartbeats: Int32Array
  /** The key of the global symbol under which the main thread counts its simulated events. */
  readonly counterKey: string
  readonly nodeFile: string
  readonly intervalMs: number
  /** The main thread is stuck once this many consecutive samples of its stack are inside `nodeFile`, in one event. */
  readonly maxSamples: number
}

const { heartbeats, counterKey, nodeFile, intervalMs, maxSamples } = workerData as WatchdogOptions

/** The default of ten frames may not reach the user's code, if its loop calls the host. */
const stackExpression = `{
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = 50
  const { stack } = new Error()
  Error.stackTraceLimit = limit
  stack
}`

/** The calls in `nodeFile` that the main thread is executing, innermost first. */
async function callsInNodeFile(session: Session): Promise<string[]> {
  const { result } = await session.post('Runtime.evaluate', { expression: stackExpression })
  return String(result.value)
    .split('\n')
    .filter((frame) => frame.includes(pathToFileURL(nodeFile).href) || frame.includes(nodeFile))
    .map((frame) => {
      const location = `${basename(nodeFile)}:${/:(\d+):\d+\)?$/.exec(frame)?.[1]}`
      const method = /(\w+) \(/.exec(frame)?.[1]
      return method === undefined ? location : `${method} (${location})`
    })
}

async function simulatedEvents(session: Session): Promise<unknown> {
  const expression = `globalThis[Symbol.for('${counterKey}')][0]`
  return (await session.post('Runtime.evaluate', { expression })).result.value
}

/**
 * Samples the main thread until it is stuck, ends a simulated event or runs its event loop again. Terminates what it
 * runs if it is stuck.
 */
async function stuckCalls(heartbeat: number): Promise<string[] | undefined> {
  const session = new Session()
  session.connectToMainThread()
  try {
    const events = await simulatedEvents(session)
    for (let samples = 1; ; samples++) {
      const calls = await callsInNodeFile(session)
      if (calls.length === 0 || Atomics.load(heartbeats, 0) !== heartbeat) return undefined
      // Slow methods that do return, as in a message storm, also fill every sample.
      if ((await simulatedEvents(session)) !== events) return undefined
      if (samples === maxSamples) {
        await session.post('Runtime.terminateExecution')
        return calls
      }
      await sleep(intervalMs)
    }
  } finally {
    session.disconnect()
  }
}

// A pending reply of the inspector does not keep a thread alive.
parentPort?.ref()
let calls: string[] | undefined
while (calls === undefined) {
  const heartbeat = Atomics.load(heartbeats, 0)
  await sleep(1000)
  if (Atomics.load(heartbeats, 0) === heartbeat) calls = await stuckCalls(heartbeat)
}
parentPort?.postMessage(calls)
