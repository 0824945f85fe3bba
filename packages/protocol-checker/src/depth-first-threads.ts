import { setImmediate, setTimeout } from 'node:timers/promises'
import type { Worker } from 'node:worker_threads'
import type { ExplorationResult } from '@quorate/model-checker'
import {
  type ExploredSubject,
  optionsOfSubject,
} from '@quorate/model-checker/counterexample/counterexample-replay'
import { FingerprintTable } from '@quorate/model-checker/fingerprints/fingerprint-table'
import { type Tally, tallied } from '@quorate/model-checker/search/combined-result'
import type { SearchProgress } from '@quorate/model-checker/search/exploration'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { threadWithCode } from '@quorate/user-code/job-code'
import { threadArguments } from '@quorate/user-code/threads/thread-arguments'
import { errorOfThread } from '@quorate/user-code/watchdog/code-stopped'
import { stoppable } from '@quorate/user-code/watchdog/watchdog'
import type { ThreadTask } from './depth-first-thread.ts'
import { limited, type SearchLimits } from './search-limits.ts'
import { type InSlices, SharedWork } from './shared-work.ts'
import { ThreadSearch } from './thread-search.ts'

export interface ThreadedSearch {
  /** This thread is one of them. */
  readonly threads: number
  /** Up to this many states this thread searches alone, and so in the same order every time. With 0 it waits for the others. */
  readonly aloneStates?: number
  /** The limit for the table of states. If it needs more, the search ends and is inconclusive. */
  readonly maxBytes?: number
  /** The initial size of the table, a power of two. It grows as needed. */
  readonly initialSlots?: number
  /** Called a few times a second. */
  onProgress?(progress: SearchProgress): void
  /** Ends the search early, with a result for the states seen so far. */
  readonly signal?: AbortSignal
  /** Bounds of the search in addition to those of the world. */
  readonly limits?: SearchLimits
}

const defaultSlots = 1 << 20
const minSlots = 512
const defaultMaxBytes = 2 ** 32
/** Room for two thousand million slots: more than any search here needs. */
const maxTableBytes = 2 ** 34
const progressMs = 200
/** This thread handles signals and timers after searching for this long. */
const sliceMs = 20
/** The other threads are started at this share of `aloneStates`, since loading takes them a while. */
const startShare = 0.1

/**
 * Explores depth first in several threads, which share the table of the states seen. Unique states,
 * generated states, completeness and verdict are those of one thread.
 *
 * @param subject plain data: functions do not cross threads
 * @throws RangeError if there is no such subject; also rethrows the error of a thread
 */
export async function exploreInThreads(
  subject: ExploredSubject,
  {
    threads,
    aloneStates = 0,
    maxBytes = defaultMaxBytes,
    initialSlots = defaultSlots,
    onProgress,
    signal,
    limits = {},
  }: ThreadedSearch,
): Promise<ExplorationResult> {
  const options = limited(optionsOfSubject(subject), limits)
  const depthLimit = options.bounds?.depth ?? Number.POSITIVE_INFINITY
  const slots = slotsWithin(maxBytes, initialSlots, depthLimit)
  const bytes = FingerprintTable.bytesFor(slots, depthLimit)
  const max = Math.min(maxTableBytes, Math.max(bytes, maxBytes))
  const memory = SharedWork.create(threads, slots, bytes, max)
  const work = new SharedWork(memory)
  const stop = () => work.stop()
  signal?.addEventListener('abort', stop)
  if (signal?.aborted) stop()
  const ticking = setInterval(() => onProgress?.(work.progress()), progressMs)
  const others = new OtherThreads(threads - 1, stop)
  try {
    const search = new ThreadSearch(0, options, memory).run()
    const gather = () => {
      if (work.claimed >= startShare * aloneStates) others.start()
      if (work.claimed >= aloneStates) others.invite({ subject, limits, memory })
    }
    gather()
    while (aloneStates === 0 && work.idle < threads - 1 && !work.stopped) await setTimeout(sliceMs)
    const own = await stoppable(() => inSlices(search, gather))
    const tallies = [own, ...(await others.tallies())]
    const seen = work.anyOffered
      ? tallies.map((tally) => ({ ...tally, exhausted: false }))
      : tallies
    const states = tallies.reduce((sum, { uniqueStates }) => sum + uniqueStates, 0)
    const result = tallied(options, seen, new FingerprintTable(depthLimit).certainty(states))
    return work.isFull && !result.complete ? { ...result, endedBy: 'memory' } : result
  } finally {
    work.stop()
    clearInterval(ticking)
    signal?.removeEventListener('abort', stop)
    await others.end()
  }
}

/** The wanted number of slots, halved until it fits into the memory. */
function slotsWithin(bytes: number, wanted: number, depthLimit: number): number {
  let slots = wanted
  while (slots > minSlots && FingerprintTable.bytesFor(slots, depthLimit) > bytes) slots /= 2
  return slots
}

async function inSlices(search: InSlices<Tally>, between: () => void): Promise<Tally> {
  let pauseAt = 0
  for (;;) {
    const { done, value } = search.next()
    if (done) return value
    between()
    if (performance.now() < pauseAt) continue
    await setImmediate()
    pauseAt = performance.now() + sliceMs
  }
}

/**
 * The threads beside the main one. They are started once, and invited once. A `ThreadPool` starts a thread only when
 * it has a task for it, whereas these must load while the main thread still searches alone. They then take their work
 * from shared memory, not from a queue of tasks.
 */
class OtherThreads {
  readonly #count: number
  readonly #onError: () => void
  readonly #workers: Worker[] = []
  readonly #tallies: Promise<Tally>[] = []
  #areInvited = false

  constructor(count: number, onError: () => void) {
    this.#count = count
    this.#onError = onError
  }

  start(): void {
    while (this.#workers.length < this.#count) {
      const file = siblingModule(import.meta.url, 'depth-first-thread')
      const worker = threadWithCode(file, { execArgv: threadArguments() })
      const tally = tallyOf(worker, this.#workers.push(worker))
      this.#tallies.push(tally)
    }
  }

  invite(task: Omit<ThreadTask, 'thread'>): void {
    if (this.#areInvited) return
    this.#areInvited = true
    for (const [index, worker] of this.#workers.entries()) {
      worker.postMessage({ ...task, thread: index + 1 } satisfies ThreadTask)
    }
    Promise.all(this.#tallies).catch(this.#onError)
  }

  tallies(): Promise<Tally[]> {
    return Promise.all(this.#areInvited ? this.#tallies : [])
  }

  async end(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()))
  }
}

function tallyOf(worker: Worker, thread: number): Promise<Tally> {
  const tally = new Promise<Tally>((resolve, reject) => {
    worker.once('message', resolve)
    worker.once('error', (error) => reject(errorOfThread(error)))
    worker.once('exit', (code) => reject(new Error(`thread ${thread} ended with code ${code}`)))
  })
  // Nobody waits for a thread that is never invited.
  tally.catch(() => {})
  return tally
}
