import type { AnyNode, Checker, Invariant, Moment, NodeId, Violation } from '@quorate/protocol-api'

const property = 'leader rotation'

/** The leader schedule, as one node sees it. */
export interface Turns {
  /** @param turn counted from the current view or round, which is 0 */
  leaderAt(turn: number): NodeId
  /** Each node's share of the turns, in any window as long as the sum of the shares. */
  readonly shares: readonly number[]
}

function lackIn({ leaderAt, shares }: Turns): string | undefined {
  const left = shares.slice()
  const all = shares.reduce((sum, share) => sum + share, 0)
  for (let turn = 0; turn < all; turn += 1) {
    const leader = leaderAt(turn)
    left[leader] = (left[leader] ?? 0) - 1
    if ((left[leader] as number) < 0) {
      return `would have node ${leader} lead more than ${shares[leader] ?? 0} of ${all} turns in a row`
    }
  }
  return undefined
}

/** Leader rotation is fair, so a Byzantine leader is soon replaced, and no correct node is left out. */
export class LeaderRotation<N extends AnyNode> implements Checker<N> {
  readonly property = property
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly turnsOf: (node: N) => Turns

  constructor(turnsOf: (node: N) => Turns) {
    this.turnsOf = turnsOf
  }

  finished(nodes: ReadonlyMap<NodeId, N>, { event }: Moment): void {
    const found = leaderRotation(this.turnsOf).broken(nodes)
    if (found) this.violation ??= { property, ...found, events: [event] }
  }
}

/** The same property as an invariant. */
export function leaderRotation<N extends AnyNode>(turnsOf: (node: N) => Turns): Invariant<N> {
  return {
    property,
    broken(nodes) {
      // All nodes run the same code, so checking one is enough.
      for (const [id, node] of nodes) {
        const lack = lackIn(turnsOf(node))
        return lack === undefined ? undefined : { nodes: [id], message: `node ${id} ${lack}` }
      }
      return undefined
    },
  }
}
