import type { AnyNode, NodeId, Protocol } from '../contract/index.ts'

/** More voters of one configuration are faulty than a cluster of that size tolerates. */
export interface FaultyVoters {
  readonly voters: readonly NodeId[]
  readonly count: number
  readonly maximum: number
}

/** The first of these sets of voters in which too many are faulty. Undefined if the protocol tolerates them in all. */
export function tooManyFaultyVoters(
  { resilience }: Pick<Protocol, 'resilience'>,
  configurations: Iterable<readonly NodeId[]>,
  faulty: readonly NodeId[],
): FaultyVoters | undefined {
  for (const voters of configurations) {
    const count = voters.filter((voter) => faulty.includes(voter)).length
    const maximum = count > 0 ? Math.max(0, resilience.maximumFaulty(voters.length)) : 0
    if (count > maximum) return { voters, count, maximum }
  }
  return undefined
}

/**
 * The voters and the old voters of these nodes. During a change the nodes disagree about the configuration, and any of
 * them may be waiting for its own. With roles there are none, since the limits of the roles apply instead.
 */
export function configurationsOf<N extends AnyNode>(
  protocol: Pick<Protocol<N>, 'nodeRoles' | 'membershipOf'>,
  nodes: Iterable<N>,
): (readonly NodeId[])[] {
  return [...nodes].flatMap((node) => {
    const membership = protocol.nodeRoles ? undefined : protocol.membershipOf?.(node)
    return membership ? [membership.voters, membership.oldVoters] : []
  })
}
