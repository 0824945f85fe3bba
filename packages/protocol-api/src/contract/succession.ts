import type { Micros, NodeId } from './identity.ts'

/**
 * Returns how long a node waits before it campaigns to replace a leader that is known to be down. The nodes
 * take turns, one heartbeat apart, which is quicker than a random timeout. If that elects no leader, random
 * timeouts follow.
 */
export function successionDelay(
  voters: readonly NodeId[],
  self: NodeId,
  leader: NodeId | undefined,
  heartbeat: Micros,
): Micros {
  const ahead = voters.filter((voter) => voter < self && voter !== leader).length
  // The first one waits a little too, until the others have given up on the leader.
  return Math.ceil((ahead + 0.25) * heartbeat)
}
