import type { NodeId } from '@quorate/protocol-api'
import { type Deployment, withLeaderIn } from './deployment.ts'
import { type LightLoad, latencyWithout } from './latency.ts'
import { losesLeader } from './loss-cases.ts'
import { hasStableLeader } from './placed-leader.ts'

/** A log's latency while some nodes are down. */
export interface LatencyAfterLoss extends LightLoad {
  /** The location of a stable leader. */
  readonly leader?: string
}

/**
 * Measures a log's latency without these nodes. If a stable leader is among them, it is measured with a new leader in
 * each location that still has a voter.
 * @returns the lowest mean first
 */
export function latenciesAfter(
  deployment: Deployment,
  lost: readonly NodeId[],
): LatencyAfterLoss[] {
  if (!losesLeader(deployment, lost)) return [measured(deployment, lost)]
  const { regions, regionOfNode, roleOfNode } = deployment
  const locations = regionOfNode.filter(
    (_, node) => roleOfNode[node] === 'voter' && !lost.includes(node),
  )
  return [...new Set(locations)]
    .map((location) => {
      const led = withLeaderIn(deployment, regions[location] as string)
      return measured(led, counterpartsIn(led, deployment, lost))
    })
    .sort((one, other) => one.meanLatencyMs - other.meanLatencyMs)
}

function measured(deployment: Deployment, lost: readonly NodeId[]): LatencyAfterLoss {
  const { protocol, regions, regionOfNode } = deployment
  const light = latencyWithout(deployment, lost)
  return {
    ...light,
    ...(hasStableLeader(protocol) && { leader: regions[regionOfNode[0] as number] as string }),
  }
}

/** For each lost node, a renumbered one of the same location and role. The last are taken, since the first is the new leader. */
function counterpartsIn(renumbered: Deployment, original: Deployment, lost: readonly NodeId[]) {
  const taken = new Set<NodeId>()
  for (const old of lost)
    taken.add(
      renumbered.regionOfNode.findLastIndex(
        (location, node) =>
          location === original.regionOfNode[old] &&
          renumbered.roleOfNode[node] === original.roleOfNode[old] &&
          !taken.has(node),
      ),
    )
  return [...taken].sort((one, other) => one - other)
}
