import { shortened } from '@quorate/primitives/shortened-text'
import { type Micros, mixText } from '@quorate/protocol-api'
import { eventCode, Trace } from '@quorate/simulator/simulation/trace'
import type { HostOrder, WorkKind } from '../messages/lockstep.ts'
import { withoutColours } from './colours.ts'
import type { Message } from './message.ts'
import type { TestFault } from './test-fault.ts'
import type { Timeline } from './timeline.ts'
import { TracedMessage } from './traced-message.ts'

export type LostBecause = 'cut' | 'loss' | 'down'

export interface TraceEvent {
  readonly atMicros: Micros
  readonly kind: 'start' | 'deliver' | 'lost' | 'timeout' | 'crash' | 'propose' | 'fault'
  /** The node, service or client to which it happened; empty for a fault. */
  readonly who: string
  readonly message?: TracedMessage
  readonly lostBecause?: LostBecause
  /** For a `timeout` that was no timer: the asynchronous work that has finished, or the kernel's `handshake`, or an order of the harness. */
  readonly work?: WorkKind | 'handshake' | HostOrder
  /** With `work`: the node's asynchronous file operations since its last such event, in the order of their effects. */
  readonly fileCalls?: readonly string[]
  /** The operation that a client begins, with its argument. */
  readonly operation?: string
  /** A fault, and whether this is its end. */
  readonly fault?: TestFault
  readonly isEnd?: boolean
  /** Instead of a fault: what one has done. */
  readonly note?: string
  /** What the node wrote to standard error. */
  log?: string
  /** @internal What the host has reported about its locks and elections, in words that follow its name. */
  marks?: string[]
  /** @internal For a start or a crash: how it came about, in words that follow the host's name. */
  description?: string
  /** By path: what the node did to its files. Only a run with a simulated disk has this. */
  files?: Map<string, FileUse>
}

export type FileUse = 'written' | 'synced' | 'written and synced'

/** Pictures need no more, and a long run has millions. */
const maxKeptEvents = 200_000
const maxMarks = 4
/** A line of JSON may have its message after many other fields. */
const maxLogLength = 1_000

/** The events of a run, and their hash. Standard error is not hashed, since logs may have addresses in them. */
export class TestTrace {
  readonly events: TraceEvent[] = []
  readonly #hashed = new Trace(false)
  readonly #timeline: Timeline
  readonly #latestOf = new Map<string, number>()

  constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  get hash(): string {
    return this.#hashed.hash
  }

  get length(): number {
    return this.#hashed.length
  }

  /** The number of the latest event of a participant, which is the one in which it sends and logs. */
  latestOf(who: string): number {
    return this.#latestOf.get(who) ?? 0
  }

  /** @param content what the hash covers besides the kind, the time and the participant */
  add(event: Omit<TraceEvent, 'atMicros' | 'message'>, content = '', message?: Message): void {
    const atMicros = this.#timeline.testMicros
    if (event.kind !== 'lost') this.#latestOf.set(event.who, this.length)
    this.#hashed.add(
      eventCode[event.kind],
      atMicros,
      mixText(0, event.who),
      -1,
      -1,
      mixText(0, message?.segment?.hashed ?? content),
    )
    if (this.events.length < maxKeptEvents)
      this.events.push({
        atMicros,
        ...event,
        ...(message && { message: new TracedMessage(message) }),
      })
  }

  /** Notes that a node has written to a file, or synced it. */
  file(node: string, path: string, kind: 'write' | 'sync'): void {
    const event = this.events[this.latestOf(node)]
    if (!event) return
    event.files ??= new Map()
    const hasWritten = event.files.get(path)?.startsWith('written')
    event.files.set(
      path,
      kind === 'write' ? 'written' : hasWritten ? 'written and synced' : 'synced',
    )
  }

  /** @internal */
  mark(host: string, words: string): void {
    const event = this.events[this.latestOf(host)]
    if (event) event.marks = [...(event.marks ?? []), words].slice(-maxMarks)
  }

  /** @internal */
  describe(host: string, words: string): void {
    const event = this.events[this.latestOf(host)]
    if (event) event.description = words
  }

  log(node: string, text: string): void {
    const event = this.events[this.latestOf(node)]
    if (event) event.log = shortened((event.log ?? '') + withoutColours(text), maxLogLength)
  }
}
