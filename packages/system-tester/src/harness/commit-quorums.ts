import { secondsText } from '@quorate/primitives/quantity'
import { microsPerSecond } from '@quorate/protocol-api'
import type { Facts } from './facts.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import type { Operator } from './operator.ts'
import type { Timeline } from './timeline.ts'

export const majorityStores = 'a majority has stored each committed index'

export interface QuorumContext {
  /** The nodes that may be replicas. */
  readonly servers: readonly NodeUnderTest[]
  readonly timeline: Timeline
  readonly facts: Facts
  readonly operator: Operator
  /** @param why words that follow the node's name */
  violated(node: string, why: string): void
}

/** A node may report `stored` after it has acknowledged the entries, and in real time its report may be read late. */
export const reportDelayMicros = 2 * microsPerSecond

/** Checks that a majority has stored an index soon after a node calls it committed. A node in doubt counts as having it. */
export class CommitQuorums {
  /** How many commits could have lacked a majority. */
  checked = 0
  readonly #context: QuorumContext
  #highest = 0n

  constructor(context: QuorumContext) {
    this.#context = context
  }

  /** Called after each fact of a node. */
  reported(node: string): void {
    const { facts, timeline, servers } = this.#context
    const index = facts.replicas.commitOf(node)
    if (servers.length < 2 || index <= this.#highest) return
    this.#highest = index
    // A cluster that can change its members may begin with one, and add the others.
    const mayBeGrowing =
      facts.supports('remove') && servers.some(({ name }) => !facts.replicas.furthestStoredBy(name))
    if (!mayBeGrowing) timeline.after(reportDelayMicros, () => this.#check(node, index))
  }

  #check(node: string, index: bigint): void {
    const { servers, facts, operator, timeline } = this.#context
    const lacking = servers.filter(
      ({ name, runningSinceMicros = Number.POSITIVE_INFINITY }) =>
        runningSinceMicros <= timeline.nowMicros - reportDelayMicros &&
        (facts.replicas.furthestStoredBy(name) ?? index) < index,
    )
    // A removal with an unknown outcome may take effect at any later time.
    const members = servers.length - operator.everRemoved.size
    this.checked += 1
    if (2 * (servers.length - lacking.length) > members) return
    const names = lacking.map(({ name }) => name).join(', ')
    this.#context.violated(
      node,
      `reported that index ${index} is committed, but ${secondsText(reportDelayMicros)} later ${lacking.length} of ${servers.length} nodes had never stored it: ${names}`,
    )
  }
}
