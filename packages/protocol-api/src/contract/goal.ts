import type { NodeId } from './identity.ts'
import type { AnyNode } from './machine.ts'

/**
 * A liveness property: a condition that the nodes must eventually reach from every reachable state.
 */
export interface Goal<N extends AnyNode = AnyNode> {
  readonly property: string
  /** Whether the correct nodes that are up have reached the goal. */
  reached(nodes: ReadonlyMap<NodeId, N>): boolean
}
