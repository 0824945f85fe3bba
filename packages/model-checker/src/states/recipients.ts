import type { SharedWorld } from '../node/shared-world.ts'
import type { Twins } from '../world/twins.ts'

/** Maps each envelope to the slot that receives it: a node, or a copy of a twin. Computed lazily. */
export class Recipients {
  readonly #world: SharedWorld
  readonly #twins: Twins
  readonly #slots: number[] = []

  constructor({ world, twins }: { readonly world: SharedWorld; readonly twins: Twins }) {
    this.#world = world
    this.#twins = twins
  }

  /** The slot that an envelope is delivered to. */
  of(envelope: number): number {
    const { envelopes } = this.#world
    for (let next = this.#slots.length; next <= envelope; next += 1) {
      this.#slots.push(this.#twins.slotFor(envelopes.to(next), envelopes.from(next)))
    }
    return this.#slots[envelope] as number
  }
}
