// Protects a job against a user's code that does not return or that fills the heap. A thread of its own samples the
// job's threads through the inspector, so the code that calls the user's code needs no instrumentation.

import { setImmediate, setInterval } from 'node:timers'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { oneLine } from '@quorate/primitives/usage-error'
import { type JobWatch, jobCode } from '../job-code.ts'
import { deferred } from '../threads/deferred.ts'
import { type CodeStopped, isCodeStopped } from './code-stopped.ts'
import { installProbe } from './probe.ts'
import { cells } from './shared-state.ts'
import { WatchdogLink } from './watchdog-link.ts'

/** The limit of processor time for one call of a user's code, in seconds. Undefined for the defaults. */
type Limit = number | undefined
/** Called just before the termination, which also drops all pending microtasks. */
type Stopper = (error: CodeStopped) => void

const heartbeatMs = 200
/** For each job, what makes its unfinished parts fail. The innermost part comes last. */
const stoppers = new WeakMap<object, Stopper[]>()
/** Only in the thread that has started the jobs. */
let link: WatchdogLink | undefined
let runningJobs = 0
let hasProbe = false

/**
 * Runs one of a program's jobs under the watchdog, which also watches the threads that the job starts.
 * @throws CodeStopped
 */
export async function withWatchdog<T>(limitSeconds: Limit, job: () => Promise<T>): Promise<T> {
  beginJob(limitSeconds)
  try {
    return await untilStopped(job())
  } finally {
    runningJobs -= 1
    if (runningJobs === 0) link?.end()
  }
}

/**
 * Puts a process that does only one job under the watchdog, for the rest of its life.
 * @param onStop must end the process. It is called if code outside any stoppable part has been stopped.
 * @param parentFd a socket to the parent process. Data on it means that the user has asked the job to end, so
 * code that then blocks the event loop is stopped. This process is killed when the socket closes.
 */
export function watchProcess(limitSeconds: Limit, onStop: Stopper, parentFd?: number): void {
  beginJob(limitSeconds)
  stoppers.set(jobCode(), [(error) => setImmediate(onStop, error)])
  if (parentFd !== undefined) void link?.begin(parentFd)
}

/** Starts the watchdog, which a job with built-in code only can do without. Resolves when the watchdog is ready. */
export async function expectUsersCode(): Promise<void> {
  const { watch } = jobCode()
  if (!watch) return
  if (!hasProbe) prepareThread(watch)
  if (runningJobs > 0) await link?.begin()
}

/**
 * Runs a part of a job. The watchdog stops code by terminating its stack, so the `catch` and `finally` blocks inside the
 * innermost such part never run. Those around it do.
 * @throws CodeStopped
 */
export async function stoppable<T>(part: () => T | Promise<T>): Promise<T> {
  // The part gets a stack of its own, and runs after the promises that wait for it have been connected.
  return jobCode().watch ? await untilStopped(nextTurn().then(part)) : await part()
}

/**
 * Runs a part of a job that only adds to a verdict, such as the shrinking. If it is stopped, the verdict stands.
 * @param consequence what the user has to do without, such as `the run was not shrunk`
 */
export async function optionalPart<T>(
  consequence: string,
  notify: (sentence: string) => void,
  part: () => T | Promise<T>,
): Promise<T | undefined> {
  try {
    return await stoppable(part)
  } catch (error) {
    if (!isCodeStopped(error)) throw error
    notify(`quorate: ${consequence}: ${oneLine(error.message)}`)
    return undefined
  }
}

function beginJob(limitSeconds: Limit): void {
  runningJobs += 1
  if (!process.features.inspector) return
  link ??= new WatchdogLink()
  jobCode().watch = { probeKey: link.probeKey, state: link.state, limitSeconds }
}

async function untilStopped<T>(work: Promise<T>): Promise<T> {
  const code = jobCode()
  const ofJob = stoppers.get(code) ?? []
  stoppers.set(code, ofJob)
  const { promise: stopped, reject } = deferred<never>()
  let isStopped = false
  const stop: Stopper = (error) => {
    isStopped = true
    setImmediate(reject, error)
  }
  ofJob.push(stop)
  try {
    const result = await Promise.race([work, stopped])
    // The work can still end if the stopped code was a promise that nobody awaits.
    return isStopped ? await stopped : result
  } finally {
    ofJob.splice(ofJob.indexOf(stop), 1)
  }
}

function prepareThread({ probeKey, state }: JobWatch): void {
  hasProbe = true
  if (!link) {
    Atomics.store(state, cells.hasThreads, 1)
    stoppers.set(jobCode(), [endThread])
  }
  const heartbeats = link ? state : new Int32Array(state.length)
  setInterval(() => Atomics.add(heartbeats, cells.heartbeats, 1), heartbeatMs).unref()
  installProbe(
    probeKey,
    () => Atomics.load(heartbeats, cells.heartbeats),
    () => stoppers.get(jobCode())?.at(-1),
  )
}

/** Whoever has started the thread gets the error. */
function endThread(error: CodeStopped): void {
  setImmediate(() => {
    throw error
  })
}
