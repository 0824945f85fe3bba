import type { NodeId } from './identity.ts'
import type { AnyNode } from './machine.ts'

/**
 * Whether a search or a sweep reached a situation. A property that held says little about a situation that never arose.
 */
export interface Evidence {
  /**
   * The name of the situation. Quorate tracks some situations automatically, such as `a decision after a timeout`. A
   * protocol declares further situations as `sometimes` conditions, and names each in its field `property`.
   */
  readonly name: string
  readonly reached: boolean
  /** In a sweep, the number of runs that reached the situation. */
  readonly runs?: number
}

/** A condition that some state should satisfy. If no state satisfies it, the verdict is inconclusive. */
export interface SometimesCondition<N extends AnyNode = AnyNode> {
  readonly property: string
  /** @param world an object whose field `nodes` holds the correct nodes that are up */
  holds(world: { readonly nodes: ReadonlyMap<NodeId, N> }): boolean
}

/**
 * The situations that are reported for every protocol that can reach them. For a log, a decision is a committed client
 * request.
 */
export const witnesses = {
  decision: 'a decision',
  decisionAfterTimeout: 'a decision after a timeout',
  decisionAfterRestart: 'a decision after a restart',
  completedChange: 'a completed membership change',
  conflictingMessages: 'conflicting messages from a Byzantine node',
} as const
