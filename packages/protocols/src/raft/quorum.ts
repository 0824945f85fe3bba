import type { NodeId } from '@quorate/protocol-api'
import type { Configuration } from './raft.messages.ts'

/** The smallest number of `voters` such that any two groups of this size share a voter. */
export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1
}

/** A quorum is a majority of the voters, or in joint consensus a majority of each configuration (§4.3). */
export function isQuorum(
  { voters, oldVoters }: Configuration,
  nodes: ReadonlySet<NodeId>,
): boolean {
  return hasMajority(voters, nodes) && (oldVoters.length === 0 || hasMajority(oldVoters, nodes))
}

/** The highest value that a quorum has reached (`values` is by node), if above `floor`; else `floor`. */
export function reachedByQuorum(
  { voters, oldVoters }: Configuration,
  values: readonly number[],
  floor: number,
): number {
  const reached = majorityReached(voters, values, floor)
  return oldVoters.length > 0 && reached > floor
    ? Math.min(reached, majorityReached(oldVoters, values, floor))
    : reached
}

/** Is a majority of `voters` among `nodes`? */
export function hasMajority(voters: readonly NodeId[], nodes: ReadonlySet<NodeId>): boolean {
  const majority = majorityOf(voters.length)
  if (nodes.size < majority) return false
  let count = 0
  for (let i = 0; i < voters.length; i += 1) if (nodes.has(voters[i] as NodeId)) count += 1
  return count >= majority
}

/**
 * The highest value that a majority of `voters` has reached (`values` is by node), if that is above
 * `floor`; otherwise `floor`. Most calls find no majority above the floor, in one pass. The others
 * take one pass for each voter, and no sorting.
 */
export function majorityReached(
  voters: readonly NodeId[],
  values: readonly number[],
  floor: number,
): number {
  const majority = majorityOf(voters.length)
  if (countAtLeast(voters, values, floor + 1) < majority) return floor
  let reached = floor
  for (let i = 0; i < voters.length; i += 1) {
    const value = values[voters[i] as NodeId] as number
    if (value > reached && countAtLeast(voters, values, value) >= majority) reached = value
  }
  return reached
}

function countAtLeast(
  voters: readonly NodeId[],
  values: readonly number[],
  minimum: number,
): number {
  let count = 0
  for (let i = 0; i < voters.length; i += 1) {
    if ((values[voters[i] as NodeId] as number) >= minimum) count += 1
  }
  return count
}
