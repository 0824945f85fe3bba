import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, kindOf, type LocalEvent } from '../node/local-event.ts'
import { unarmed } from '../node/local-state.ts'

/** No timer may fire. */
const notDue = -2

/** Determines which timers may fire in a state of a world in lockstep (see `Timing`). */
export class Lockstep<N extends AnyNode> {
  readonly #nodes: readonly ExploredNode<N>[]
  /** The local states, by slot. */
  readonly #locals: number[] = []
  #due = notDue

  constructor(nodes: readonly ExploredNode<N>[]) {
    this.#nodes = nodes
  }

  /** @param isQuiet whether no message is in flight */
  selectState(locals: ArrayLike<number>, isQuiet: boolean): void {
    let now = 0
    let earliest = Number.POSITIVE_INFINITY
    for (const [slot, node] of this.#nodes.entries()) {
      const local = locals[slot] as number
      this.#locals[slot] = local
      const { clockMicros, deadlines } = node.stateOf(local)
      now = Math.max(now, clockMicros)
      for (const deadline of deadlines) {
        if (deadline !== unarmed) earliest = Math.min(earliest, deadline)
      }
    }
    this.#due = isQuiet || earliest <= now ? earliest : notDue
  }

  /** Whether an internal event is enabled for the node in a slot. */
  allows(slot: number, event: LocalEvent): boolean {
    if (kindOf(event) !== 'timeout') return true
    const { deadlines } = (this.#nodes[slot] as ExploredNode<N>).stateOf(
      this.#locals[slot] as number,
    )
    return deadlines[argumentOf(event)] === this.#due
  }
}
