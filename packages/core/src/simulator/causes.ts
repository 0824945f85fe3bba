import type { Micros, NodeId } from '../model/index.ts'
import type { MessageName } from './in-flight/message-name.ts'

/** In place of an event, where nothing was received that another had sent. */
export const noEvent = -1

/** Called with what each event received, and with each fault in words. */
export type OnContent = (event: number, content: unknown) => void

/** A message between two nodes as the network takes it. One that the network doubles is taken twice. */
export interface SentMessage {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: unknown
  /** By which faults can reach it: `formatMessageName` writes it. */
  readonly name: MessageName
  /** The event in which it was sent: an earlier one than that in which it leaves, where it waited for the disk. */
  readonly sentIn: number
  readonly leavesMicros: Micros
  /** When it arrives, or would have. */
  readonly arrivesMicros: Micros
  readonly lostBecause: 'not lost' | 'cut' | 'loss'
}

/**
 * For each event, the event that sent what it received. A trace of ids and hashes leaves this out.
 * It is kept only where somebody asks for it, as a replay does.
 */
export class Causes {
  /** By event. */
  readonly #sentIn: number[] = []
  /** By client, the event in which it was last answered. */
  readonly #answeredIn: number[] = []
  readonly #onContent: OnContent | undefined
  /** Called with every message as it leaves. */
  readonly onTaken: ((taken: SentMessage) => void) | undefined

  constructor(onContent?: OnContent, onTaken?: (taken: SentMessage) => void) {
    this.#onContent = onContent
    this.onTaken = onTaken
  }

  /** An event received what was sent in an earlier one: a message, a command, a reply; or it is a fault, in words. */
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

  /** The latest event of a client, or `noEvent`: whatever it sends comes after that. */
  latestOf(client: number): number {
    return this.#answeredIn[client] ?? noEvent
  }
}
