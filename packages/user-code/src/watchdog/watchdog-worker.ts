// The watchdog's thread. It connects to the other threads only when one of them may be in trouble, and then stays
// connected until its owner has no job left.

import { Session } from 'node:inspector'
import { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { getHeapStatistics } from 'node:v8'
import { parentPort, workerData } from 'node:worker_threads'
import { heapReserveBytes } from './heap-watch.ts'
import { type InspectedThread, inspectThreads } from './inspected-thread.ts'
import { cells, type WatchdogData } from './shared-state.ts'
import { type Surroundings, ThreadWatch } from './thread-watch.ts'

const { probeKey, state, parentFd } = workerData as WatchdogData
const intervalMs = 100
/** The owner's event loop may be blocked for this long before the watchdog looks at it. */
const quietMs = 500
const maxStartMs = 3000

let session: Session | undefined
/** The main thread comes first. */
let threads: InspectedThread[] = []
let heartbeat = { count: -1, seenMs: 0 }
let timer: NodeJS.Timeout | undefined

const surroundings: Surroundings = {
  interruptedMs: undefined,
  isInspectorOpen: async () => (await threads[0]?.probe('isInspectorOpen')) === true,
}

/** A thread of a job is busy for as long as its task takes, so it has no heartbeat worth waiting for. */
function mayBeInTrouble(): boolean {
  const count = Atomics.load(state, cells.heartbeats)
  if (count !== heartbeat.count && Atomics.load(state, cells.hasThreads) === 0)
    heartbeat = { count, seenMs: performance.now() }
  const mayFillHeap =
    getHeapStatistics().heap_size_limit - process.memoryUsage.rss() < heapReserveBytes
  return mayFillHeap || performance.now() - heartbeat.seenMs > quietMs
}

/** Resolves when the present threads are watched. */
async function connectIfNeeded(): Promise<void> {
  if (session || !mayBeInTrouble()) return
  if (Atomics.compareExchange(state, cells.connection, 0, 1) !== 0) return
  session = new Session()
  const starts: Promise<void>[] = []
  await inspectThreads(session, probeKey, (thread) => {
    threads.push(thread)
    starts.push(new ThreadWatch(thread, surroundings).start())
  })
  await Promise.all(starts)
}

function begin(): void {
  heartbeat = { count: -1, seenMs: performance.now() }
  timer = setInterval(() => void connectIfNeeded(), intervalMs)
  // A thread that is blocked in a system call does not answer.
  const ready = Promise.race([connectIfNeeded(), sleep(maxStartMs)])
  void ready.then(() => parentPort?.postMessage('watching'))
}

function end(): void {
  clearInterval(timer)
  for (const thread of threads) thread.isGone = true
  threads = []
  session?.disconnect()
  session = undefined
  Atomics.compareExchange(state, cells.connection, 1, 0)
  Atomics.notify(state, cells.connection)
}

parentPort?.on('message', (order: 'begin' | 'end') => (order === 'begin' ? begin() : end()))

if (parentFd !== undefined) {
  new Socket({ fd: parentFd, writable: false })
    .on('data', () => {
      surroundings.interruptedMs ??= performance.now()
    })
    .on('error', () => {})
    .on('close', () => process.kill(process.pid, 'SIGKILL'))
}
