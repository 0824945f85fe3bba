import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { SocketEvent } from '../../messages/sockets.ts'
import type { LostBecause } from '../test-trace.ts'
import type { Timeline, Timer } from '../timeline.ts'

type WithoutSocket<Event> = Event extends unknown ? Omit<Event, 'socket'> : never

/** Where the data of a segment lies among all that its sender has written. */
export interface Placement {
  /** How many bytes precede it. */
  readonly position?: number
  /** Whether it begins within a write. */
  readonly isContinuation?: boolean
}

/** An event on its way to the other end of a connection. */
export interface Segment extends Placement {
  readonly content: WithoutSocket<SocketEvent>
  readonly sentMicros: Micros
  /** The number of the event in which it was sent. */
  readonly sentIn: number
}

/** One direction of a connection, as its queue sees it. */
interface Path {
  delayMicros(): Micros
  sendingEvent(): number
  /** Why a segment does not get through now, if it does not. */
  obstacle(): LostBecause | undefined
  /** The first attempt to send a segment has failed. */
  stalled(segment: Segment, because: LostBecause): void
  arrived(segment: Segment): void
  timedOut(): void
}

/** Linux's defaults: the first timeout doubles with each attempt, which gives up after 127 s and after 925 s. */
const retransmission = {
  connecting: { firstMicros: microsPerSecond, attempts: 7 },
  established: { firstMicros: 200_000, attempts: 16 },
  maxMicros: 120 * microsPerSecond,
}

/** The segments that one end has sent and that have not arrived. One that is lost holds up all that follow. */
export class SegmentQueue {
  /** How long the first segment may stay unacknowledged. With 0, the number of attempts decides. */
  userTimeoutMicros: Micros = 0
  readonly #timeline: Timeline
  readonly #path: Path
  #queue: { segment: Segment; readonly sentAtMicros: Micros; readonly dueMicros: Micros }[] = []
  #timer: Timer | undefined
  #failedAttempts = 0
  #retransmits = true

  constructor(timeline: Timeline, path: Path) {
    this.#timeline = timeline
    this.#path = path
  }

  get isEmpty(): boolean {
    return this.#queue.length === 0
  }

  /** Whether the peer has not yet heard of the connection. */
  get isConnecting(): boolean {
    return this.#queue[0]?.segment.content.type === 'accept'
  }

  /** Whether a segment waits to be sent again. */
  get isStalled(): boolean {
    return this.#failedAttempts > 0
  }

  /** @param sentIn given if the kernel sends it, and not the process in its latest step */
  send(content: Segment['content'], sentIn = this.#path.sendingEvent()): void {
    this.#add({ content, sentMicros: this.#timeline.testMicros, sentIn }, 0)
  }

  /** Sends a write or a part of it, which arrives this long after what precedes it. */
  sendData(base64: string, placement: Placement, gapMicros: Micros = 0): void {
    const sent = { sentMicros: this.#timeline.testMicros, sentIn: this.#path.sendingEvent() }
    this.#add({ content: { type: 'data', writes: [base64] }, ...sent, ...placement }, gapMicros)
  }

  #add(segment: Segment, gapMicros: Micros): void {
    const { nowMicros } = this.#timeline
    const last = this.#queue.at(-1)
    // What is written at one instant travels together.
    const dueMicros =
      last?.sentAtMicros === nowMicros
        ? last.dueMicros
        : Math.max(last?.dueMicros ?? 0, nowMicros + this.#path.delayMicros())
    this.#queue.push({ segment, sentAtMicros: nowMicros, dueMicros: dueMicros + gapMicros })
    if (!last) this.#retransmits = true
    this.#schedule()
  }

  clear(): void {
    this.#queue = []
    this.#timeline.cancel(this.#timer)
    this.#timer = undefined
    this.#failedAttempts = 0
  }

  /**
   * The sender has lost its power. It sends no reset, and nothing a second time.
   * @param keepsEnd whether its program had sent the FIN
   */
  abandon(keepsEnd: boolean): void {
    this.#queue = this.#queue.filter(
      ({ segment: { content } }) =>
        content.type !== 'error' && (content.type !== 'end' || keepsEnd),
    )
    this.#retransmits = false
    if (this.isEmpty || this.#failedAttempts > 0) this.clear()
  }

  #schedule(): void {
    const [first] = this.#queue
    if (first && !this.#timer)
      this.#after(first.dueMicros - this.#timeline.nowMicros, () => this.#attempt())
  }

  #after(micros: Micros, action: () => void): void {
    this.#timer = this.#timeline.after(micros, () => {
      this.#timer = undefined
      action()
    })
  }

  #attempt(): void {
    const obstacle = this.#path.obstacle()
    if (obstacle) return this.#retry(obstacle)
    this.#failedAttempts = 0
    this.#path.arrived(this.#takeFirst())
    this.#schedule()
  }

  #retry(because: LostBecause): void {
    if (this.#failedAttempts === 0) this.#path.stalled(this.#queue[0]!.segment, because)
    if (!this.#retransmits) return this.clear()
    const { connecting, established, maxMicros } = retransmission
    const { firstMicros, attempts } = this.isConnecting ? connecting : established
    const micros = Math.min(firstMicros * 2 ** this.#failedAttempts, maxMicros)
    this.#failedAttempts += 1
    const leftMicros =
      this.#queue[0]!.sentAtMicros + this.userTimeoutMicros - this.#timeline.nowMicros
    const hasTimeout = this.userTimeoutMicros > 0
    const givesUp = hasTimeout ? leftMicros <= micros : this.#failedAttempts >= attempts
    this.#after(hasTimeout && givesUp ? Math.max(0, leftMicros) : micros, () =>
      givesUp ? this.#path.timedOut() : this.#attempt(),
    )
  }

  /** A stream has no boundaries, so all the data that is due arrives as one. */
  #takeFirst(): Segment {
    const { segment } = this.#queue[0]!
    const writes: string[] = []
    let count = 0
    for (const {
      segment: { content },
      dueMicros,
    } of this.#queue) {
      if (content.type !== 'data' || dueMicros > this.#timeline.nowMicros) break
      writes.push(content.writes[0] as string)
      count += 1
    }
    this.#queue.splice(0, Math.max(1, count))
    return count > 1 ? { ...segment, content: { type: 'data', writes } } : segment
  }
}
