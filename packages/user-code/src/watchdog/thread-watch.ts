import type { Debugger } from 'node:inspector'
import { CallTimer } from './call-timer.ts'
import type { StopCause } from './code-stopped.ts'
import { HeapWatch, heapReserveBytes } from './heap-watch.ts'
import type { InspectedThread } from './inspected-thread.ts'
import type { Sample } from './probe.ts'
import { usersCallIn } from './stack-frames.ts'

/** What the watches of all threads need to know. */
export interface Surroundings {
  /** When the user asked the command to end, by `performance.now()`. */
  interruptedMs: number | undefined
  isInspectorOpen(): Promise<boolean>
}

const intervalMs = { standard: 200, short: 40, long: 2000 }
const newThreadMs = 5000
/** A call is timed once the samples have been alike for this long. Timing costs a little, so a false alarm doubles it. */
const delaySeconds = { first: 0.5, most: 16 }
/** After an interruption, a user's code may block the event loop for this long. */
const graceMs = 2000

/** V8 crashes if it terminates one of Node.js's promise hooks. A later pause will find the thread elsewhere. */
const hooks = /^node:internal\/(async|promise)_hooks$/

/** Consecutive samples that may all belong to one call of a user's code. */
interface Suspect {
  readonly first: Sample
  timer?: CallTimer | undefined
}

/** Watches one thread, and stops a call that exceeds its limit, fills the heap or ignores an interruption. */
export class ThreadWatch {
  readonly #thread: InspectedThread
  readonly #surroundings: Surroundings
  readonly #pauses: Debugger.PausedEventDataType[] = []
  readonly #startMs = performance.now()
  #wake = () => {}
  #suspect: Suspect | undefined
  #delaySeconds = delaySeconds.first
  #heartbeat = { count: -1, seenMs: 0 }
  #hasAskedForPause = false
  readonly #heap = new HeapWatch()

  constructor(thread: InspectedThread, surroundings: Surroundings) {
    this.#thread = thread
    this.#surroundings = surroundings
    thread.onPause = (pause) => {
      this.#pauses.push(pause)
      this.#wake()
    }
  }

  /** Resolves after the first look at the thread, and goes on watching until the thread is gone. */
  async start(): Promise<void> {
    await this.#look()
    void this.#watch()
  }

  async #watch(): Promise<void> {
    while (!this.#thread.isGone) {
      if (this.#pauses.length === 0) await this.#rest()
      const pause = this.#pauses.shift()
      if (pause) await this.#handle(pause)
      else if (!this.#hasAskedForPause) await this.#look()
    }
  }

  #rest(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
      setTimeout(resolve, this.#intervalMs())
    })
  }

  #intervalMs(): number {
    const hasProbe = this.#heartbeat.count !== -1
    if (hasProbe)
      return this.#suspect || this.#heap.wasFull ? intervalMs.short : intervalMs.standard
    // A new thread must get its debugger before it can fill a small heap. An older one probably belongs to no job.
    return performance.now() - this.#startMs < newThreadMs ? intervalMs.short : intervalMs.long
  }

  /** Pauses the thread if there is something to do, since the thread may have moved on by the next command. */
  async #look(): Promise<void> {
    const sample = await this.#sample()
    if (!sample) return
    const isDue = this.#causeToStop(sample) !== undefined || this.#needsTimer(sample)
    const { usedBytes, limitBytes } = sample.heap
    const mayPause = sample.keepsCoverage || limitBytes - usedBytes < heapReserveBytes
    if (isDue || mayPause) await this.#thread.enableDebugger()
    if (!isDue || this.#pauses.length > 0) return
    this.#hasAskedForPause = (await this.#thread.post('Debugger.pause')) !== undefined
  }

  async #sample(): Promise<Sample | undefined> {
    const sample = await this.#thread.probe('sample')
    if (sample && sample.heartbeats !== this.#heartbeat.count)
      this.#heartbeat = { count: sample.heartbeats, seenMs: performance.now() }
    if (this.#suspect && !(sample && mayBeOneCall(this.#suspect.first, sample)))
      await this.#dropSuspect()
    if (sample?.author === 'user') this.#suspect ??= { first: sample }
    return sample
  }

  async #dropSuspect(): Promise<void> {
    await this.#suspect?.timer?.cancel()
    this.#suspect = undefined
  }

  #needsTimer({ author, processorSeconds }: Sample): boolean {
    if (author !== 'user' || !this.#suspect || this.#suspect.timer) return false
    return processorSeconds - this.#suspect.first.processorSeconds >= this.#delaySeconds
  }

  #causeToStop({ author, processorSeconds, heap }: Sample): StopCause | undefined {
    if (this.#heap.isFull(heap)) return { kind: 'full heap' }
    if (author !== 'user') return undefined
    const { interruptedMs = Number.POSITIVE_INFINITY } = this.#surroundings
    if (performance.now() - Math.max(interruptedMs, this.#heartbeat.seenMs) > graceMs)
      return { kind: 'interruption' }
    const timer = this.#suspect?.timer
    if (!timer || processorSeconds < timer.deadlineSeconds) return undefined
    return { kind: 'endless loop', limitSeconds: timer.limitSeconds, isHandler: timer.isHandler }
  }

  async #handle(pause: Debugger.PausedEventDataType): Promise<void> {
    const isOwn =
      this.#hasAskedForPause || pause.reason === 'OOM' || this.#suspect?.timer?.hasCaused(pause)
    this.#hasAskedForPause = false
    // Other pauses come from the user's own debugger, or else from a `debugger` statement.
    if (!isOwn && (await this.#surroundings.isInspectorOpen())) return
    const cause = isOwn ? await this.#examine(pause) : undefined
    const isInHook = pause.callFrames.some((frame) => hooks.test(this.#thread.scriptOf(frame)))
    if (cause && !isInHook) await this.#stop(cause)
    else await this.#thread.post('Debugger.resume')
  }

  async #examine(pause: Debugger.PausedEventDataType): Promise<StopCause | undefined> {
    const timer = this.#suspect?.timer
    if (timer?.hasCaused(pause)) {
      if (usersCallIn(pause.callFrames, this.#thread.scriptOf)) await timer.moveToNextCaller()
      else {
        this.#delaySeconds = Math.min(2 * this.#delaySeconds, delaySeconds.most)
        await this.#dropSuspect()
      }
      return undefined
    }
    const sample = await this.#sample()
    if (sample && this.#suspect && this.#needsTimer(sample)) {
      const { processorSeconds: now, limitSeconds } = sample
      this.#suspect.timer = await CallTimer.started(
        this.#thread,
        pause.callFrames,
        now,
        limitSeconds,
      )
    }
    return sample && this.#causeToStop(sample)
  }

  async #stop(cause: StopCause): Promise<void> {
    await this.#dropSuspect()
    if (cause.kind === 'full heap') this.#heap.acknowledge()
    const terminateOnResume = (await this.#thread.probe('stop', cause)) === true
    this.#heartbeat.seenMs = performance.now()
    await this.#thread.post('Debugger.resume', { terminateOnResume })
  }
}

/** Node.js's own code runs between the steps of a loop of promises. */
function mayBeOneCall(first: Sample, { heartbeats, author, callers }: Sample): boolean {
  if (heartbeats !== first.heartbeats) return false
  return author === 'node' || (author === 'user' && callers === first.callers)
}
