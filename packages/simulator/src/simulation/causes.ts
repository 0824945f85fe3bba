import type { Micros, NodeId } from '@quorate/protocol-api'
import type { MessageName } from './in-flight/message-name.ts'

/** The cause of an event that received nothing from another event. */
export const noEvent = -1

/** Called with the message, command or reply that each event received, and with the text of each fault. */
export type OnContent = (event: number, content: unknown) => void

/** A message between two nodes as it enters the network. A duplicated message is reported twice. */
export interface SentMessage {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: unknown
  /** The name by which faults can target the message. See `formatMessageName`. */
  readonly name: MessageName
  /** The event that sent it. If the message waited for an fsync, it leaves in a later event. */
  readonly sentIn: number
  readonly leavesMicros: Micros
  /** Its arrival time, or the time at which it would have arrived if it was lost. Infinite if a scenario's steps omit it. */
  readonly arrivesMicros: Micros
  readonly lostBecause: 'not lost' | 'cut' | 'loss'
}

/**
 * Records, for each event, the event that sent the message it received: the happens-before relation. The
 * trace has only ids and hashes, so causes are recorded on request, for example during a replay.
 */
export class Causes {
  /** Indexed by event. */
  readonly #sentIn: number[] = []
  /** For each client, the event in which it received its latest reply. */
  readonly #answeredIn: number[] = []
  readonly #onContent: OnContent | undefined
  /** Called with every message as it leaves. */
  readonly onTaken: ((taken: SentMessage) => void) | undefined

  constructor(onContent?: OnContent, onTaken?: (taken: SentMessage) => void) {
    this.#onContent = onContent
    this.onTaken = onTaken
  }

  /**
   * Records that an event received a message, a command or a reply from an earlier event, or that it is a
   * fault.
   */
  note(event: number, sentIn: number, content: unknown): void {
    this.#onContent?.(event, content)
    while (this.#sentIn.length < event) this.#sentIn.push(noEvent)
    this.#sentIn[event] = sentIn
  }

  /** The event that sent what this one received, or `noEvent`. */
  of(event: number): number {
    return this.#sentIn[event] ?? noEvent
  }

  noteAnswer(client: number, event: number): void {
    this.#answeredIn[client] = event
  }

  /** A client's latest event, or `noEvent`. The client's next request happens after it. */
  latestOf(client: number): number {
    return this.#answeredIn[client] ?? noEvent
  }
}
