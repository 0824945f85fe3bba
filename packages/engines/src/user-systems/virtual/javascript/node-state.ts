import { SeededRandom } from '../lockstep/seeded-random.ts'
import type { HarnessLink } from './harness-link.ts'
import { drawProcessId } from './randomness.ts'
import { StandardStreams } from './standard-streams.ts'
import type { SystemHost } from './system-host.ts'
import { Timers } from './timers.ts'

/** Gives the node that is running. A process has one node, or all the nodes of a run on the fast path. */
export type CurrentNode = () => NodeState

/** What the replaced functions of Node.js keep for one node. */
export class NodeState {
  readonly link: HarnessLink
  readonly timers: Timers
  readonly streams: StandardStreams
  readonly random: SeededRandom
  readonly pid: number
  /** Its two clocks when it started. */
  readonly origin: { readonly monotonicMicros: number; readonly wallMicros: number }
  host: SystemHost | undefined

  /** @param link has begun its first step */
  constructor(link: HarnessLink, seed: number) {
    this.link = link
    this.timers = new Timers(link)
    this.streams = new StandardStreams(link)
    this.random = new SeededRandom(seed)
    this.pid = drawProcessId(this.random)
    this.origin = { monotonicMicros: link.monotonicMicros, wallMicros: link.wallMicros }
  }

  /** A program exits when it has no timer and does not read its input, as it does in real time. */
  get isAlive(): boolean {
    return (this.host?.keepsProgramAlive ?? this.streams.isReading) || this.timers.keepProgramAlive
  }

  /** When the step that follows must begin at the latest. */
  get wakeMicros(): number | undefined {
    return this.timers.queue.first()?.dueMicros
  }

  /** Takes a line that has arrived or a timer that is due. Without either, the step is over. */
  takeEvent(): (() => void) | undefined {
    const { link, timers } = this
    const line = link.unread.shift()
    if (line !== undefined) return () => this.streams.stdin.push(line)
    const hostLine = link.hostLines.shift()
    if (hostLine !== undefined) return () => this.host?.receive(hostLine)
    const timer = timers.queue.first()
    if (timer === undefined || timer.dueMicros > link.monotonicMicros) return undefined
    timers.queue.removeFirst()
    return timer.run
  }
}
