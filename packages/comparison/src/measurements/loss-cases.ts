import type { NodeId } from '@quorate/protocol-api'
import type { Loss } from './compared.ts'
import { type Deployment, nodesIn, type Role } from './deployment.ts'
import { hasStableLeader } from './placed-leader.ts'
import { regionOfLocation, type Zones } from './zones.ts'

/** Nodes that fail together. */
export interface LossCase extends Pick<Loss, 'kind' | 'name' | 'role'> {
  /** In ascending order. */
  readonly lost: readonly NodeId[]
}

/** For a log, a stable leader's node and one other node for each location and role. Then each zone, and each region. */
export function lossCasesOf(deployment: Deployment, zones: Zones | undefined): LossCase[] {
  const locations = locationsWithNodes(deployment)
  const byRegion = new Map<string, NodeId[]>()
  for (const { name, nodes } of locations) {
    const region = regionOfLocation(zones, name)
    byRegion.set(region, [...(byRegion.get(region) ?? []), ...nodes])
  }
  return [
    ...(deployment.protocol.shape === 'log' ? nodeCasesOf(deployment) : []),
    ...(zones ? locations : []).map(({ name, nodes }) => ({
      kind: 'zone' as const,
      name,
      lost: nodes,
    })),
    ...[...byRegion].map(([name, nodes]) => ({
      kind: 'region' as const,
      name,
      lost: nodes.sort((one, other) => one - other),
    })),
  ]
}

export function locationsWithNodes(deployment: Deployment) {
  return deployment.regions
    .map((name, location) => ({ name, nodes: nodesIn(deployment, location) }))
    .filter(({ nodes }) => nodes.length > 0)
}

/** A stable leader is node 0. */
export function losesLeader({ protocol }: Deployment, lost: readonly NodeId[]): boolean {
  return hasStableLeader(protocol) && lost.includes(0)
}

function nodeCasesOf(deployment: Deployment): LossCase[] {
  const { regions, regionOfNode, roleOfNode, protocol } = deployment
  const leaders = hasStableLeader(protocol) ? [0] : []
  const others = locationsWithNodes(deployment).flatMap(({ nodes }) => {
    const followers = nodes.filter((node) => !leaders.includes(node))
    const roles = followers.map((node) => roleOfNode[node])
    return followers.filter((node, i) => roles.indexOf(roleOfNode[node]) === i)
  })
  return [...leaders, ...others].map((node) => ({
    kind: 'node',
    name: regions[regionOfNode[node] as number] as string,
    role: roleOfNode[node] as Role,
    lost: [node],
  }))
}
