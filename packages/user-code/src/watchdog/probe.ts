// The watchdog's functions inside a watched thread. The inspector calls them in the middle of whatever the thread runs.

import { basename } from 'node:path'
import { getHeapStatistics } from 'node:v8'
import { removeTraps } from '@quorate/user-chains/state/traps'
import { jobCode } from '../job-code.ts'
import { type CodeStopped, codeStopped, type StopCause, type StopLocation } from './code-stopped.ts'
import { keepCoverage, keepsCoverage } from './coverage-keeper.ts'
import { authorOf, pathOf, usersCallIn } from './stack-frames.ts'
import { threadSeconds } from './thread-clock.ts'

/** What a thread is doing at one moment. */
export interface Sample {
  /** Whose code is running. Quorate's code counts as the user's while the user's code has called it. */
  readonly author: ReturnType<typeof authorOf> | 'no job'
  /** The places in Quorate from which the user's code was called. They stay the same throughout one call. */
  readonly callers: string
  /** Grows as long as the thread's event loop runs. */
  readonly heartbeats: number
  readonly processorSeconds: number
  readonly heap: { readonly usedBytes: number; readonly limitBytes: number }
  /** The job's own limit for one call. */
  readonly limitSeconds: number | undefined
  /** Whether the thread has a debugger of its own. It pauses at a full heap, and only the watchdog can resume it. */
  readonly keepsCoverage: boolean
}

export interface Probe {
  sample(): Sample
  /**
   * Prepares the thread for the termination of its stack, and makes the work that it belongs to fail.
   * @returns false if the thread is doing other work, which must go on
   */
  stop(cause: StopCause): boolean
  /** Whether the user may have attached a debugger. */
  isInspectorOpen(): boolean
  keepCoverage(): void
}

/** A message names this many calls at most. */
const maxCalls = 6
/** A loop awaits at most this many promises between two of its ticks. */
const maxPromiseHops = 100

/**
 * Gives the probe a global name, since the inspector evaluates expressions in the global scope.
 * @param stopperOfJob the function that makes the current job's innermost work fail, if that work may be stopped
 */
export function installProbe(
  key: string,
  heartbeats: () => number,
  stopperOfJob: () => ((error: CodeStopped) => void) | undefined,
): void {
  const sample = (): Sample => {
    const taken = sampleOf(framesBelow(sample), heartbeats())
    // Between two steps of a promise, Node.js is in no job's context.
    return stopperOfJob() || taken.author === 'node' ? taken : { ...taken, author: 'no job' }
  }
  const probe: Probe = {
    sample,
    stop(cause) {
      const fail = stopperOfJob()
      if (!fail) return false
      removeTraps()
      const error = codeStopped(cause, currentLocation())
      clearAsyncContexts(error)
      fail(error)
      endLoopOfTicks()
      return true
    },
    isInspectorOpen: () => process.getBuiltinModule('node:inspector').url() !== undefined,
    keepCoverage,
  }
  Reflect.set(globalThis, Symbol.for(key), probe)
}

function sampleOf(frames: readonly NodeJS.CallSite[], heartbeats: number): Sample {
  const call = usersCallIn(frames, scriptOf)
  const isInQuorate = frames.some((frame) => authorOf(scriptOf(frame)) === 'quorate')
  const { heap_size_limit: limitBytes, used_heap_size: usedBytes } = getHeapStatistics()
  return {
    author: call ? 'user' : isInQuorate ? 'quorate' : 'node',
    callers: (call?.callers ?? []).map((frame) => frame.getPosition()).join(),
    heartbeats,
    processorSeconds: threadSeconds(),
    heap: { usedBytes, limitBytes },
    limitSeconds: jobCode().watch?.limitSeconds,
    keepsCoverage: keepsCoverage(),
  }
}

function scriptOf(frame: NodeJS.CallSite): string {
  return frame.getFileName() ?? ''
}

/** The whole stack below the innermost call of a function, in the form that `format` gives it. */
function stackBelow<T>(top: (...args: never[]) => unknown, format: unknown): T {
  const before = {
    stackTraceLimit: Error.stackTraceLimit,
    prepareStackTrace: Reflect.get(Error, 'prepareStackTrace'),
  }
  Object.assign(Error, { stackTraceLimit: Number.POSITIVE_INFINITY, prepareStackTrace: format })
  const holder = {} as { stack: T }
  Error.captureStackTrace(holder, top)
  const { stack } = holder
  Object.assign(Error, before)
  return stack
}

/** V8 adds the functions that await the running one, but those are not running. */
function framesBelow(top: (...args: never[]) => unknown): NodeJS.CallSite[] {
  const asCallSites = (_: Error, frames: NodeJS.CallSite[]) => frames
  return stackBelow<NodeJS.CallSite[]>(top, asCallSites).filter((frame) => !frame.isAsync())
}

function currentLocation(): StopLocation | undefined {
  const frames = framesBelow(currentLocation)
  const callee = usersCallIn(frames, scriptOf)?.callee
  if (!callee) return undefined
  // Source maps apply only to the text of a stack, which has a heading and then one line for each frame.
  const text = stackBelow<unknown>(currentLocation, Reflect.get(Error, 'prepareStackTrace'))
  const lines = String(text).split('\n').slice(1)
  const calls = frames.flatMap((frame, index) =>
    authorOf(scriptOf(frame)) === 'user' ? [callText(frame, lines[index])] : [],
  )
  return { file: nameOf(pathOf(scriptOf(callee))), calls: [...new Set(calls)].slice(0, maxCalls) }
}

function callText(frame: NodeJS.CallSite, text = ''): string {
  const file = basename(pathOf(scriptOf(frame)))
  const mapped = text.includes(file) ? /:(\d+):\d+\)?$/.exec(text)?.[1] : undefined
  const location = `${file}:${mapped ?? frame.getLineNumber()}`
  const name = frame.getFunctionName()
  return name ? `${name} (${location})` : location
}

function nameOf(path: string): string {
  const named = [...jobCode().files].find(([, { realPath }]) => realPath === path)
  return named?.[0] ?? basename(path)
}

/**
 * A termination drops the pending microtasks, but a pending tick would take up a loop of ticks again. Node.js ignores new
 * ticks while it exits, so this function pretends that until the pending ticks and their promises have run.
 */
function endLoopOfTicks(): void {
  const frames = framesBelow(endLoopOfTicks)
  const isInTick = frames.some((frame) => scriptOf(frame) === 'node:internal/process/task_queues')
  if (!isInTick || usersCallIn(frames, scriptOf)?.callers.length !== 0) return
  const restore = async () => {
    for (let hops = 0; hops < maxPromiseHops; hops++) await Promise.resolve()
    Reflect.set(process, '_exiting', false)
  }
  process.nextTick(() => void restore())
  Reflect.set(process, '_exiting', true)
}

/**
 * A termination skips the `finally` blocks in which Node.js leaves its asynchronous contexts, and Node.js aborts the
 * process when it finds one left. Only its recovery from an uncaught exception clears them, so this function runs that
 * recovery, and hides it from the listeners of `process`.
 */
function clearAsyncContexts(error: Error): void {
  const emit = Object.getOwnPropertyDescriptor(process, 'emit')
  Reflect.set(process, 'emit', () => true)
  Reflect.get(process, '_fatalException')(error)
  if (emit) Object.defineProperty(process, 'emit', emit)
  else Reflect.deleteProperty(process, 'emit')
}
