import type { NodeId } from './identity.ts'

/**
 * Returns each node's stake in whole units, indexed by node. Every node has one unit, unless the run sets other stakes.
 */
export function stakesOf(holder: {
  readonly nodes: readonly NodeId[]
  readonly stakes?: readonly number[] | undefined
}): readonly number[] {
  return holder.stakes ?? holder.nodes.map(() => 1)
}

/** The share of all stake that these nodes hold, from 0 to 1. Do not list a node twice. */
export function stakeShare(stakes: readonly number[], nodes: Iterable<NodeId>): number {
  let held = 0
  for (const node of nodes) held += stakes[node] ?? 0
  return held / stakes.reduce((total, stake) => total + stake, 0)
}

/** @throws RangeError unless there is a whole number for each node, and some node has stake */
export function checkStakes(stakes: readonly number[], nodes: number): void {
  if (stakes.length !== nodes) {
    const count = stakes.length === 1 ? '1 stake' : `${stakes.length} stakes`
    throw new RangeError(`${count} for ${nodes} nodes: give one for each node`)
  }
  const total = stakes.reduce((sum, stake) => sum + stake, 0)
  if (stakes.some((stake) => !Number.isInteger(stake) || stake < 0))
    throw new RangeError('stakes are whole numbers, such as 3,1,1')
  if (total === 0 || total > maxTotalStake)
    throw new RangeError('the stakes must add up to a number from 1 to 1,000,000,000')
}

/** Small enough that sums and products of stakes stay exact. */
const maxTotalStake = 1_000_000_000
