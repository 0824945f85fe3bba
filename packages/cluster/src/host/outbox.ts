import type { LogPosition, NodeId, Outcome, RequestId } from '@quorate/protocol-api'

/** An outgoing message to a peer, a reply to a client, or something else that must wait for the disk. */
export type OutboxItem =
  | { readonly kind: 'message'; readonly to: NodeId; readonly frame: Uint8Array }
  | { readonly kind: 'reply'; readonly request: RequestId; readonly outcome: Outcome }
  | { readonly kind: 'action'; run(): void }

interface Held {
  readonly position: LogPosition
  readonly item: OutboxItem
}

/**
 * Enforces the write-ahead rule: holds back messages and replies, in order, until the records persisted
 * before them are durable.
 */
export class Outbox {
  readonly #deliver: (item: OutboxItem) => void
  #held: Held[] = []
  #heldBytes = 0

  constructor(deliver: (item: OutboxItem) => void) {
    this.#deliver = deliver
  }

  /** Bytes of messages that wait for the disk. */
  get heldBytes(): number {
    return this.#heldBytes
  }

  /** Holds the item until the log is durable up to `position`. */
  hold(position: LogPosition, item: OutboxItem): void {
    this.#held.push({ position, item })
    this.#heldBytes += bytesOf(item)
  }

  /** Called when the log is durable up to `position`: sends everything that was waiting for it. */
  release(position: LogPosition): void {
    let count = 0
    for (; count < this.#held.length; count += 1) {
      const { position: needed, item } = this.#held[count] as Held
      if (needed > position) break
      this.#heldBytes -= bytesOf(item)
      this.#deliver(item)
    }
    if (count === this.#held.length) this.#held = []
    else if (count > 0) this.#held = this.#held.slice(count)
  }
}

function bytesOf(item: OutboxItem): number {
  return item.kind === 'message' ? item.frame.length : 0
}
