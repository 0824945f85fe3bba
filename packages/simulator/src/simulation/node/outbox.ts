import type { LogPosition, Micros, NodeId, Outcome, RequestId } from '@quorate/protocol-api'
import { Fifo } from './fifo.ts'

/** A message or a reply that waits until the records persisted before it are durable. */
export type Held =
  | {
      readonly kind: 'message'
      readonly position: LogPosition
      /** The event in which it was sent, and its time. */
      readonly event: number
      readonly sentMicros: Micros
      readonly to: NodeId
      readonly message: unknown
    }
  | {
      readonly kind: 'reply'
      readonly position: LogPosition
      readonly event: number
      readonly request: RequestId
      readonly outcome: Outcome
    }

/**
 * The messages and replies that wait for an fsync, in the order of sending, which is also the order of
 * positions.
 */
export class Outbox {
  readonly #held = new Fifo<Held>()

  hold(held: Held): void {
    this.#held.push(held)
  }

  /** Removes and returns the next entry whose records are durable, if there is one. */
  release(durable: LogPosition): Held | undefined {
    const { first } = this.#held
    return first === undefined || first.position > durable ? undefined : this.#held.shift()
  }

  clear(): void {
    this.#held.clear()
  }
}
