import type { Micros, NodeId } from '@quorate/protocol-api'

const maxNodes = 2 ** 16
const maxKinds = 256

/** Numbers the messages of one kind that one step sends on one link, so that each has a unique name. */
export class MessageCount {
  /** By kind and link, the latest time of sending, and how many were sent then. */
  readonly #latest = new Map<number, { sentMicros: Micros; count: number }>()

  /** The number of the next message, counted from 1. */
  next(kind: number, from: NodeId, to: NodeId, sentMicros: Micros): number {
    const name = (from * maxNodes + to) * maxKinds + kind
    const latest = this.#latest.get(name)
    if (latest?.sentMicros === sentMicros) return ++latest.count
    if (latest) {
      latest.sentMicros = sentMicros
      latest.count = 1
    } else this.#latest.set(name, { sentMicros, count: 1 })
    return 1
  }
}
