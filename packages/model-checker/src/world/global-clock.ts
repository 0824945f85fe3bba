import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'

/**
 * Keeps all clocks in step with true time. When a timer moves one node's clock to its deadline, the others
 * advance by the same true time, each at its own rate. So timers and messages may still be arbitrarily
 * late, but no timer fires early: the assumption under which a lease is safe.
 */
export class GlobalClock {
  readonly #driftPpm: readonly number[]

  constructor(driftPpm: readonly number[]) {
    this.#driftPpm = driftPpm
  }

  /** @internal */
  get hasDrift(): boolean {
    return this.#driftPpm.some((ppm) => ppm !== 0)
  }

  /**
   * Called after the node at `slot` has taken a step. Returns whether time has passed.
   * @param locals the states of the nodes after that step; they are updated in place
   * @param before that node's state before the step
   */
  advance<N extends AnyNode>(
    nodes: readonly ExploredNode<N>[],
    locals: { [index: number]: number },
    slot: number,
    before: number,
  ): boolean {
    const moved = nodes[slot] as ExploredNode<N>
    const { clockMicros } = moved.stateOf(locals[slot] as number)
    if (clockMicros === moved.stateOf(before).clockMicros) return false
    for (const [index, node] of nodes.entries()) {
      // Rounding down could keep a lease alive for a microsecond after it has expired.
      const micros = Math.ceil(clockMicros * (this.#rate(node.self) / this.#rate(moved.self)))
      locals[index] = node.advancedTo(locals[index] as number, micros)
    }
    return true
  }

  #rate(node: number): number {
    return 1_000_000 + (this.#driftPpm[node] ?? 0)
  }
}
