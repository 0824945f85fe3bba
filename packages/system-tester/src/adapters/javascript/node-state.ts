import type { NodeSettings } from '../lockstep/adapter.ts'
import { SeededRandom } from '../lockstep/seeded-random.ts'
import type { Wait } from '../lockstep/step-report.ts'
import { DelaySource } from './delay-source.ts'
import { FileTimes } from './files/file-times.ts'
import { NodeDirectories } from './files/node-directories.ts'
import type { HarnessLink } from './harness-link.ts'
import { drawProcessId } from './randomness/randomness.ts'
import { StandardStreams } from './standard-streams.ts'
import type { SystemHost } from './system-host.ts'
import { ThreadPool } from './thread-pool/thread-pool.ts'
import { Timers } from './time/timers.ts'

/** What the event loop runs in one go, with the ticks and the promises that follow. */
interface Event {
  readonly run: () => void
  readonly isImmediate?: boolean
}

/** What the replaced functions of Node.js keep for the node of this process. */
export class NodeState {
  readonly link: HarnessLink
  readonly timers: Timers
  readonly streams: StandardStreams
  readonly threadPool: ThreadPool
  readonly directories: NodeDirectories
  readonly fileTimes: FileTimes
  readonly random: SeededRandom
  /** For keys, temporary names and the like, which must not shift the numbers on which stored plans depend. */
  readonly secondRandom: SeededRandom
  readonly pid: number
  /** Its two clocks when it started. */
  readonly origin: { readonly monotonicMicros: number; readonly wallMicros: number }
  host: SystemHost | undefined

  /** @param link has begun its first step */
  constructor(link: HarnessLink, settings: NodeSettings) {
    const { seed, directory } = settings
    this.link = link
    const delays = new DelaySource(link, settings)
    this.timers = new Timers(link, delays)
    this.streams = new StandardStreams(link)
    this.threadPool = new ThreadPool(link, delays, settings.threadPoolSize)
    this.directories = new NodeDirectories(directory)
    this.fileTimes = new FileTimes(link, this.directories)
    this.random = new SeededRandom(seed)
    this.pid = drawProcessId(this.random)
    this.secondRandom = new SeededRandom(this.pid)
    this.origin = { monotonicMicros: link.monotonicMicros, wallMicros: link.wallMicros }
  }

  /** A program exits when it has no timer and no work, and does not read its input, as it does in real time. */
  get isAlive(): boolean {
    const hasInput = this.host?.keepsProgramAlive ?? this.streams.isReading
    return hasInput || this.threadPool.isBusy || this.timers.keepProgramAlive
  }

  /** When the step that follows must begin at the latest, and why. */
  get wait(): Wait {
    const { timers, threadPool } = this
    const timerMicros = timers.queue.first()?.dueMicros
    const turnMicros = timers.immediates.dueMicros
    if (!threadPool.isBusy && turnMicros === undefined) return { wakeMicros: timerMicros }
    const pending = { hasPendingWork: true, waitingSyncs: threadPool.waitingSyncs }
    const work = this.#workBefore(timerMicros)
    const wakeMicros = work?.dueMicros ?? timerMicros
    return turnMicros !== undefined && turnMicros < (wakeMicros ?? Number.POSITIVE_INFINITY)
      ? { ...pending, wakeMicros: turnMicros, wakesFor: 'immediates' }
      : { ...pending, wakeMicros, wakesFor: work?.kind }
  }

  /** Takes a line that has arrived, or work, a timer or an immediate that is due. Without any, the step is over. */
  takeEvent(): (() => void) | undefined {
    const { immediates } = this.timers
    const event = this.#takeLine() ?? this.#takeDue()
    if (event !== undefined) immediates.beforeEvent(event.isImmediate ?? false)
    return event?.run
  }

  #takeLine(): Event | undefined {
    const line = this.link.unread.shift()
    if (line !== undefined) return { run: () => this.streams.stdin.push(line) }
    const hostLine = this.link.hostLines.shift()
    return hostLine === undefined ? undefined : { run: () => this.host?.receive(hostLine) }
  }

  #takeDue(): Event | undefined {
    const { monotonicMicros: nowMicros, turnContinues } = this.link
    const { queue, immediates } = this.timers
    if (turnContinues) return undefined
    const timer = queue.first()
    const work = this.#workBefore(timer?.dueMicros)
    if (work !== undefined && work.dueMicros <= nowMicros) return { run: work.next }
    if (timer !== undefined && timer.dueMicros <= nowMicros) {
      queue.removeFirst()
      return timer
    }
    if (immediates.dueMicros === undefined || immediates.dueMicros > nowMicros) return undefined
    immediates.beginTurn()
    return this.#takeDue()
  }

  /** Work wins a tie, since a turn of the event loop has its completions before its immediates. */
  #workBefore(timerMicros = Number.POSITIVE_INFINITY) {
    const work = this.threadPool.first()
    return work && work.dueMicros <= timerMicros ? work : undefined
  }
}
