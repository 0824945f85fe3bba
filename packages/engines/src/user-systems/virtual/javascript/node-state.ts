import type { NodeSettings } from '../lockstep/adapter.ts'
import { SeededRandom } from '../lockstep/seeded-random.ts'
import type { Wait } from '../lockstep/step-report.ts'
import { FileTimes } from './files/file-times.ts'
import { NodeDirectories } from './files/node-directories.ts'
import type { HarnessLink } from './harness-link.ts'
import { drawProcessId } from './randomness.ts'
import { StandardStreams } from './standard-streams.ts'
import type { SystemHost } from './system-host.ts'
import { ThreadPool } from './thread-pool/thread-pool.ts'
import { Timers } from './timers.ts'

/** Gives the node that is running. A process has one node, or all the nodes of a run on the fast path. */
export type CurrentNode = () => NodeState

/** What the replaced functions of Node.js keep for one node. */
export class NodeState {
  readonly link: HarnessLink
  readonly timers: Timers
  readonly streams: StandardStreams
  readonly threadPool: ThreadPool
  readonly directories: NodeDirectories
  readonly fileTimes: FileTimes
  /** Whether it tells the simulated disk of its file operations. */
  readonly reportsFiles: boolean
  readonly random: SeededRandom
  /** For the names of temporary files. The program's own numbers must not depend on whether a library makes one. */
  readonly nameRandom: SeededRandom
  readonly pid: number
  /** Its two clocks when it started. */
  readonly origin: { readonly monotonicMicros: number; readonly wallMicros: number }
  host: SystemHost | undefined

  /** @param link has begun its first step */
  constructor(link: HarnessLink, settings: NodeSettings) {
    const { seed, directory, reportsFiles } = settings
    this.link = link
    this.timers = new Timers(link)
    this.streams = new StandardStreams(link)
    this.threadPool = new ThreadPool(link, settings)
    this.directories = new NodeDirectories(directory)
    this.fileTimes = new FileTimes(link, this.directories)
    this.reportsFiles = reportsFiles
    this.random = new SeededRandom(seed)
    this.nameRandom = new SeededRandom(-1 - seed)
    this.pid = drawProcessId(this.random)
    this.origin = { monotonicMicros: link.monotonicMicros, wallMicros: link.wallMicros }
  }

  /** A program exits when it has no timer and no work, and does not read its input, as it does in real time. */
  get isAlive(): boolean {
    const hasInput = this.host?.keepsProgramAlive ?? this.streams.isReading
    return hasInput || this.threadPool.isBusy || this.timers.keepProgramAlive
  }

  /** When the step that follows must begin at the latest, and why. */
  get wait(): Wait {
    const wakeMicros = this.timers.queue.first()?.dueMicros
    if (!this.threadPool.isBusy) return { wakeMicros }
    const { waitingSyncs } = this.threadPool
    const work = this.#workBefore(wakeMicros)
    return { wakeMicros: work?.dueMicros ?? wakeMicros, wakesFor: work?.kind, waitingSyncs }
  }

  /** Takes a line that has arrived, or work or a timer that is due. Without any, the step is over. */
  takeEvent(): (() => void) | undefined {
    const { link, timers } = this
    const line = link.unread.shift()
    if (line !== undefined) return () => this.streams.stdin.push(line)
    const hostLine = link.hostLines.shift()
    if (hostLine !== undefined) return () => this.host?.receive(hostLine)
    if (link.turnContinues) return undefined
    const timer = timers.queue.first()
    const work = this.#workBefore(timer?.dueMicros)
    if (work !== undefined && work.dueMicros <= link.monotonicMicros) return work.next
    if (timer === undefined || timer.dueMicros > link.monotonicMicros) return undefined
    timers.queue.removeFirst()
    return timer.run
  }

  /** Work wins a tie, since a turn of the event loop has its completions before its immediates. */
  #workBefore(timerMicros = Number.POSITIVE_INFINITY) {
    const work = this.threadPool.first()
    return work && work.dueMicros <= timerMicros ? work : undefined
  }
}
