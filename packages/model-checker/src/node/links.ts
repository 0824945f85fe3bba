import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { Envelopes } from './envelopes.ts'

/** The ids of ordered links are negative, so they differ from those of envelopes. A world has fewer slots than this. */
const maxSlots = 1 << 12

/**
 * Assigns envelopes to links. Only the oldest envelope of a link can be delivered, lost or duplicated. That is
 * enough: losing or duplicating a message earlier would lead to the same deliveries.
 *
 * If the channels keep their order, there is one link from each correct node to each receiver. Any other envelope is a
 * link of its own, together with its copies. That includes the envelopes of Byzantine nodes, which may hold back a
 * message and send it later.
 */
export class Links {
  /** Whether the protocol's channels deliver in the order of sending. */
  readonly areOrdered: boolean
  readonly #envelopes: Envelopes
  readonly #byzantine: readonly NodeId[]
  /** By envelope. */
  readonly #links: number[] = []

  constructor(envelopes: Envelopes, areOrdered: boolean, byzantine: readonly NodeId[]) {
    this.areOrdered = areOrdered
    this.#envelopes = envelopes
    this.#byzantine = byzantine
  }

  /** Whether this node's messages arrive in the order of sending. */
  areOrderedFrom(node: NodeId): boolean {
    return this.areOrdered && !this.#byzantine.includes(node)
  }

  /** Whether an envelope has to wait for earlier ones that differ from it. */
  isOrdered(envelope: number): boolean {
    return this.of(envelope) < 0
  }

  /** The id of an envelope's link. */
  of(envelope: number): number {
    if (!this.areOrdered) return envelope
    const envelopes = this.#envelopes
    for (let next = this.#links.length; next <= envelope; next += 1) {
      const from = envelopes.from(next)
      const ordered = (from - maxSlots) * maxSlots + envelopes.to(next)
      this.#links.push(this.areOrderedFrom(from) ? ordered : next)
    }
    return this.#links[envelope] as number
  }

  /** Puts envelopes into the order that a state has: by link, and within a link as they were. Sorts in place. */
  sort(envelopes: number[]): number[] {
    if (envelopes.length < 2) return envelopes
    return envelopes.sort((left, right) => this.of(left) - this.of(right))
  }
}
